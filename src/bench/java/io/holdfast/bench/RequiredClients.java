package io.holdfast.bench;

/** The client libraries that a command line needs. {@code bench/run} fetches and compiles them on demand. */
enum RequiredClients {
    NONE,
    HOLDFAST,
    ALL;

    static void main(String[] arguments) {
        System.out.println(of(arguments));
    }

    /** Returns {@link #NONE} for {@code --help} and for invalid options, both of which {@link Bench} handles. */
    static RequiredClients of(String... arguments) {
        BenchOptions options;
        try {
            options = BenchOptions.parse(arguments);
        } catch (IllegalArgumentException e) {
            return NONE;
        }
        if (Comparison.of(options).stream()
                .flatMap(it -> it.sides().stream())
                .anyMatch(RequiredClients::needsPeerClient)) {
            return ALL;
        }
        return options.usesClientLibraries() || options.measuresFailover() ? HOLDFAST : NONE;
    }

    private static boolean needsPeerClient(Comparison.Side side) {
        return side.contender() instanceof DrivenSystem system
                && DrivenSystem.isPeer(system.name())
                && system.server().missing().isEmpty();
    }
}
