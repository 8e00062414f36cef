package io.holdfast.bench;

import io.holdfast.testing.JvmTuning;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** The command-line options of the benchmark. */
final class BenchOptions {

    /** The same collector and compiler options as the image, and the same heap size as ZooKeeper. */
    private static final String NODE_JAVA_OPTIONS =
            "--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow "
                    + String.join(" ", JvmTuning.G1)
                    + " -Xmx1000m " + String.join(" ", JvmTuning.INLINING) + " "
                    + String.join(" ", JvmTuning.options());

    private static final Set<String> FLAGS =
            Set.of("--no-holdfast", "--floor", "--secured", "--implicit", "--separately", "--keep");

    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry("--clients", "1,16,64,256"),
            Map.entry("--warmup", "8s"),
            Map.entry("--measure", "10s"),
            Map.entry("--burn-in", "5m"),
            Map.entry("--rounds", "1"),
            Map.entry("--clusters", "1"),
            Map.entry("--background-max", Integer.toString(BackgroundLimit.NO_LIMIT)),
            Map.entry("--peers", ""),
            Map.entry("--workload", "locks"),
            Map.entry("--parts", ""),
            Map.entry("--instances", "1"),
            Map.entry("--batch", "1"),
            Map.entry("--messages", "5000000"),
            Map.entry("--ttl", "30s"),
            Map.entry("--url", ""),
            Map.entry("--pids", ""),
            Map.entry("--jar", "target/holdfast.jar"),
            Map.entry("--java-options", NODE_JAVA_OPTIONS),
            Map.entry("--baseline", ""),
            Map.entry("--dir", "target/bench"),
            Map.entry("--out", ""));

    private final Map<String, String> given;
    private final List<String> arguments;

    private BenchOptions(Map<String, String> given, List<String> arguments) {
        this.given = given;
        this.arguments = arguments;
    }

    /**
     * Parses {@code --name value} and {@code --name=value}. Invalid input causes an exception with a message for the
     * user.
     */
    static BenchOptions parse(String... arguments) {
        var given = new LinkedHashMap<String, String>();
        for (int i = 0; i < arguments.length; i++) {
            String name = arguments[i].replaceFirst("=.*", "");
            require(!name.equals("--workload") || arguments[0].startsWith("-"), "the workload is named twice");
            if (i == 0 && !name.startsWith("-")) {
                given.put("--workload", arguments[i]);
            } else if (FLAGS.contains(name)) {
                given.put(name, "true");
            } else if (!DEFAULTS.containsKey(name)) {
                throw new IllegalArgumentException("unknown option " + name);
            } else if (arguments[i].contains("=")) {
                given.put(name, arguments[i].substring(name.length() + 1));
            } else if (i + 1 < arguments.length) {
                i++;
                given.put(name, arguments[i]);
            } else {
                throw new IllegalArgumentException(name + " needs a value");
            }
        }
        var options = new BenchOptions(given, List.of(arguments));
        Workloads.DEFAULTS.getOrDefault(options.workload(), Map.of()).forEach(given::putIfAbsent);
        options.check();
        return options;
    }

    private void check() {
        for (int clients : clients()) {
            require(clients > 0 && clients <= 10_000, "--clients are 1 to 10000");
        }
        require(rounds() > 0 && rounds() <= 100, "--rounds is 1 to 100");
        require(clusters() > 0 && clusters() <= 10, "--clusters must be from 1 to 10");
        require(clusters() == 1 || urls().isEmpty(), "--clusters starts fresh clusters: omit --url");
        require(backgroundMaxPercent() > 0 && backgroundMaxPercent() <= 100, "--background-max must be from 1 to 100");
        require(measure().toSeconds() >= 1, "--measure must be at least 1s");
        require(!warmup().isNegative() && !burnIn().isNegative(), "--warmup and --burn-in must not be negative");
        require(ttlSeconds() >= 3, "--ttl must be at least 3s");
        for (String peer : peers()) {
            require(
                    knownPeers().contains(peer),
                    "this workload has no peer " + peer + ", only " + String.join(", ", knownPeers()));
        }
        require(
                Workloads.NAMES.contains(workload()),
                "--workload must be one of " + String.join(", ", Workloads.NAMES));
        require(batch() >= 1 && batch() <= 100, "--batch is 1 to 100");
        require(messages() >= 1_000 && messages() <= 10_000_000, "--messages is 1000 to 10000000");
        require(!measuresAll() || !separately(), "--workload all keeps one cluster running: omit --separately");
        require(usesClientLibraries() || !has("--parts"), "--parts requires --workload client or report");
        require(
                workload().equals("regression") == has("--baseline"),
                "--workload regression and --baseline require each other");
        require(!has("--parts") || !list("--parts").isEmpty(), "--parts must name at least one part");
        require(usesClientLibraries() || !has("--instances"), "--instances requires --workload client or report");
        require(!instances().isEmpty(), "--instances must name at least one number");
        for (int instances : instances()) {
            require(
                    instances > 0 && clients().stream().anyMatch(clients -> clients >= instances),
                    "--instances must be from 1 to the largest of --clients");
        }
        refuse(usesClientLibraries(), Workloads.NOT_FOR_CLIENT);
        refuse(workload().equals("workers"), Workloads.NOT_FOR_WORKERS);
        refuse(writesReport(), Workloads.NOT_FOR_REPORT);
        refuse(!Workloads.REPEATABLE.contains(workload()), List.of("--clusters", "--background-max"));
        for (String option : given.keySet()) {
            require(
                    !measuresFailover() || Workloads.FOR_FAILOVER.contains(option),
                    "--workload failover does not support " + option);
        }
        parts();
        pids();
        urls().forEach(Endpoint::of);
    }

    private void refuse(boolean applies, List<String> options) {
        for (String option : options) {
            require(!applies || !has(option), "--workload " + workload() + " does not support " + option);
        }
    }

    /** The options with which a report measures failover. */
    BenchOptions forFailover() {
        var failover = new LinkedHashMap<>(given);
        failover.keySet().retainAll(Workloads.FOR_FAILOVER);
        failover.putAll(Map.of("--workload", "failover", "--warmup", text("--measure")));
        Workloads.DEFAULTS.get("failover").forEach(failover::putIfAbsent);
        return new BenchOptions(failover, arguments);
    }

    /** The arguments as they were given, for a shell. */
    String commandLine() {
        return arguments.stream()
                .map(word -> word.contains(" ") ? "'" + word + "'" : word)
                .collect(Collectors.joining(" "));
    }

    List<Integer> clients() {
        return list("--clients").stream().map(BenchOptions::number).toList();
    }

    List<Integer> instances() {
        return list("--instances").stream().map(BenchOptions::number).distinct().toList();
    }

    /** The client counts from the command line, or the given defaults. */
    List<Integer> clientsOr(Integer... usual) {
        return has("--clients") ? clients() : List.of(usual);
    }

    Duration warmup() {
        return duration(text("--warmup"));
    }

    Duration measure() {
        return duration(text("--measure"));
    }

    Duration burnIn() {
        return duration(text("--burn-in"));
    }

    int rounds() {
        return number(text("--rounds"));
    }

    /** How many fresh clusters of each system are measured, one after the other. */
    int clusters() {
        return number(text("--clusters"));
    }

    int backgroundMaxPercent() {
        return number(text("--background-max"));
    }

    int ttlSeconds() {
        return Math.toIntExact(duration(text("--ttl")).toSeconds());
    }

    /**
     * The systems to compare with; none by default for a running cluster, because peers on this machine may not be
     * comparable.
     */
    List<String> peers() {
        String peers = text("--peers");
        if (peers.equals("none") || (peers.isEmpty() && !urls().isEmpty())) {
            return List.of();
        }
        return peers.isEmpty() || peers.equals("all") ? knownPeers() : list("--peers");
    }

    private List<String> knownPeers() {
        return Workloads.PEERS.getOrDefault(workload(), Workloads.PEERS.get("locks"));
    }

    /** Whether Holdfast or a peer of this name is to be measured. */
    boolean wants(String system) {
        return system.equals("holdfast") ? measuresHoldfast() : peers().contains(system);
    }

    boolean measuresAll() {
        return workload().equals("all");
    }

    boolean usesClientLibraries() {
        return workload().equals("client") || writesReport();
    }

    boolean writesReport() {
        return workload().equals("report");
    }

    /** Whether this part is measured, in a report or as a workload of its own. */
    boolean includes(ReportPart part) {
        return writesReport()
                ? !has("--parts") || list("--parts").contains(part.optionName())
                : workload().equals(part.optionName());
    }

    boolean measuresFailover() {
        return workload().equals("failover");
    }

    /** Whether the workload consists of several comparisons. */
    boolean hasParts() {
        return measuresAll() || usesClientLibraries() || includes(ReportPart.WORKERS);
    }

    /** The selected parts of the workload "client", in the order in which they run. */
    List<ClientPart> parts() {
        var others =
                Arrays.stream(ReportPart.values()).map(ReportPart::optionName).toList();
        var named = list("--parts").stream()
                .filter(name -> !writesReport() || !others.contains(name))
                .map(ClientPart::named)
                .distinct()
                .sorted();
        return has("--parts") ? named.toList() : List.of(ClientPart.values());
    }

    List<String> urls() {
        return list("--url");
    }

    List<Long> pids() {
        return list("--pids").stream().map(pid -> (long) number(pid)).toList();
    }

    Path jar() {
        return Path.of(text("--jar"));
    }

    List<String> javaOptions() {
        return Arrays.stream(text("--java-options").split("\\s+"))
                .filter(option -> !option.isEmpty())
                .toList();
    }

    Path directory() {
        return Path.of(text("--dir"));
    }

    Optional<Path> out() {
        return Optional.of(text("--out")).filter(file -> !file.isEmpty()).map(Path::of);
    }

    boolean measuresHoldfast() {
        return !has("--no-holdfast");
    }

    boolean measuresFloor() {
        return has("--floor");
    }

    boolean implicit() {
        return has("--implicit");
    }

    String workload() {
        return text("--workload");
    }

    int messages() {
        return number(text("--messages"));
    }

    OptionalInt givenMessages() {
        return has("--messages") ? OptionalInt.of(messages()) : OptionalInt.empty();
    }

    int batch() {
        return number(text("--batch"));
    }

    boolean measuresSecured() {
        return has("--secured");
    }

    Holdfast holdfast() {
        return new Holdfast(new Holdfast.Options(
                jar(),
                javaOptions(),
                urls(),
                pids(),
                ttlSeconds(),
                implicit(),
                usesClientLibraries() || measuresFailover()));
    }

    Baseline baseline() {
        var jar = Path.of(text("--baseline"));
        return new Baseline(new Holdfast(
                new Holdfast.Options(jar, javaOptions(), List.of(), List.of(), ttlSeconds(), false, false)));
    }

    List<SecuredHoldfast> secured() {
        var nodes = new Holdfast.Options(jar(), javaOptions(), List.of(), List.of(), ttlSeconds(), implicit(), false);
        return List.of(new SecuredHoldfast(nodes, false), new SecuredHoldfast(nodes, true));
    }

    boolean separately() {
        return has("--separately");
    }

    boolean keepsFiles() {
        return has("--keep");
    }

    private boolean has(String flag) {
        return given.containsKey(flag);
    }

    private String text(String name) {
        return given.getOrDefault(name, DEFAULTS.get(name));
    }

    private List<String> list(String name) {
        return Arrays.stream(text(name).split(","))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
    }

    private static int number(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("not a number: " + text, e);
        }
    }

    static Duration duration(String text) {
        if (text.endsWith("ms")) {
            return Duration.ofMillis(number(text.substring(0, text.length() - 2)));
        }
        if (text.endsWith("m")) {
            return Duration.ofMinutes(number(text.substring(0, text.length() - 1)));
        }
        return Duration.ofSeconds(number(text.endsWith("s") ? text.substring(0, text.length() - 1) : text));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
