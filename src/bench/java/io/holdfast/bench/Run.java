package io.holdfast.bench;

/**
 * One measurement of one system at one client count.
 *
 * @param cycles the number of completed lock cycles, messages or requests
 * @param deliveries the latencies from producer to consumer; unknown for workloads without messages
 * @param othersShare the fraction of the machine's CPU that other programs used during the run, 0 to 1
 * @param failure the reason why the measurement failed; empty on success
 */
record Run(
        String contender,
        int round,
        int clients,
        double seconds,
        long cycles,
        Latencies latencies,
        Latencies deliveries,
        Errors trouble,
        double serverCpuSeconds,
        double clientCpuSeconds,
        double othersShare,
        String failure) {

    /** A run with a greater share of failed cycles is invalid. */
    static final double ERROR_SHARE_MAX = 0.001;

    record Latencies(double mean, double p50, double p95, double p99, double max) {

        static final Latencies UNKNOWN = new Latencies(Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN);

        static Latencies of(LatencyHistogram seen) {
            if (seen.total() == 0) {
                return UNKNOWN;
            }
            return new Latencies(
                    millis(seen.meanNanos()),
                    millis(seen.percentileNanos(50)),
                    millis(seen.percentileNanos(95)),
                    millis(seen.percentileNanos(99)),
                    millis(seen.maxNanos()));
        }
    }

    record Errors(long errors, long warmupErrors, String firstError, long retries, long connections) {}

    static Run of(String contender, int round, int clients, ClosedLoop.Outcome outcome) {
        return new Run(
                contender,
                round,
                clients,
                outcome.seconds(),
                outcome.operations(),
                Latencies.of(outcome.all()),
                Latencies.of(outcome.of(ClosedLoop.OperationKind.DELIVERY)),
                outcome.trouble(),
                outcome.cpu().servers(),
                outcome.cpu().client(),
                outcome.others(),
                "");
    }

    static Run failed(String contender, int round, int clients, String why) {
        var none = Latencies.UNKNOWN;
        var trouble = new Errors(0, 0, "", 0, 0);
        return new Run(contender, round, clients, 0, 0, none, none, trouble, Double.NaN, Double.NaN, Double.NaN, why);
    }

    Run inRound(int other) {
        return new Run(
                contender,
                other,
                clients,
                seconds,
                cycles,
                latencies,
                deliveries,
                trouble,
                serverCpuSeconds,
                clientCpuSeconds,
                othersShare,
                failure);
    }

    double cyclesPerSecond() {
        return seconds == 0 ? 0 : cycles / seconds;
    }

    double cpuSecondsPer1000() {
        return cycles == 0 ? Double.NaN : serverCpuSeconds * 1_000 / cycles;
    }

    double clientCpuSecondsPer1000() {
        return cycles == 0 ? Double.NaN : clientCpuSeconds * 1_000 / cycles;
    }

    double errorShare() {
        long attempts = cycles + trouble.errors();
        return attempts == 0 ? 1 : (double) trouble.errors() / attempts;
    }

    boolean isValid() {
        return failure.isEmpty() && cycles > 0 && errorShare() <= ERROR_SHARE_MAX;
    }

    /** A short reason why the run is invalid. */
    String complaint() {
        if (!failure.isEmpty()) {
            return failure.lines().findFirst().orElse("");
        }
        if (trouble.errors() > 0) {
            return trouble.errors() + " errors, the first: " + trouble.firstError();
        }
        if (trouble.warmupErrors() > 0) {
            return trouble.warmupErrors() + " errors while warming up, the first: " + trouble.firstError();
        }
        return cycles == 0 ? "no cycle completed" : "";
    }

    private static double millis(double nanos) {
        return nanos / 1e6;
    }
}
