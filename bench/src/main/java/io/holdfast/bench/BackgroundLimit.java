package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** Discards and repeats measurements during which other programs used too much of the machine. */
final class BackgroundLimit {

    static final int NO_LIMIT = 100;
    static final int ATTEMPTS_MAX = 10;

    private static final Duration SAMPLE = Duration.ofSeconds(2);

    /** One attempt of a measurement. */
    interface Attempt<T> {
        T measure() throws InterruptedException;
    }

    private final int percentMax;
    private final Duration pause;
    private final Consumer<String> remarks;
    private int discardedRounds;

    /** @param pause how long a repetition waits for the background load to end */
    BackgroundLimit(int percentMax, Duration pause, Consumer<String> remarks) {
        this.percentMax = percentMax;
        this.pause = pause;
        this.remarks = remarks;
    }

    boolean applies() {
        return percentMax < NO_LIMIT;
    }

    int discardedRounds() {
        return discardedRounds;
    }

    /** Fails before any server is started if no round could meet the limit. */
    void awaitQuietMachine() throws IOException, InterruptedException {
        if (applies()) {
            repeat("the machine without servers", () -> CpuClock.sample(List.of(), SAMPLE), CpuClock.Reading::machine);
        }
    }

    /**
     * Measures one run of each system, and repeats them all if one of them exceeds the limit. A round with an invalid run
     * is kept, because a repetition would hide its errors.
     *
     * @param exempt for each system, the share of the machine that the clusters of the others use at rest
     * @throws IOException if no attempt meets the limit
     */
    List<Run> round(String name, Map<String, Double> exempt, Attempt<List<Run>> round)
            throws IOException, InterruptedException {
        if (!applies()) {
            return round.measure();
        }
        return repeat(name, round, runs -> {
            double share = runs.stream().allMatch(Run::isValid) ? highestShare(runs, exempt) : 0;
            discardedRounds += isExceededBy(share) ? 1 : 0;
            return share;
        });
    }

    private static double highestShare(List<Run> runs, Map<String, Double> exempt) {
        return runs.stream()
                .mapToDouble(run -> run.measured().othersShare() - exempt.getOrDefault(run.system(), 0.0))
                .max()
                .orElse(0);
    }

    private boolean isExceededBy(double share) {
        return share > percentMax / 100.0;
    }

    private <T> T repeat(String name, Attempt<T> attempt, ToDoubleFunction<T> background)
            throws IOException, InterruptedException {
        for (int attempts = 1; ; attempts++) {
            T result = attempt.measure();
            double share = background.applyAsDouble(result);
            if (Double.isNaN(share)) {
                throw new IOException("the background load is unknown, because it needs Linux and the servers' process"
                        + " ids. Give --pids for a running cluster, or set --background-max to " + NO_LIMIT + ".");
            }
            if (!isExceededBy(share)) {
                return result;
            }
            var excess =
                    String.format(Locale.ROOT, "%s: background load took %.1f %% of the machine", name, share * 100);
            if (attempts == ATTEMPTS_MAX) {
                throw new IOException(excess + ", and exceeded the limit of " + percentMax + " % in all " + attempts
                        + " attempts. Stop the other programs, or raise --background-max.");
            }
            remarks.accept("discarding and repeating " + excess);
            Thread.sleep(pause);
        }
    }
}
