package io.holdfast.bench;

import java.util.List;

/** The results of one client within the measurement window. Only the client's thread writes to it. */
final class Tally {

    private final long fromNanos;
    private final long untilNanos;
    private final LatencyHistogram latencies = new LatencyHistogram();
    private long errors;
    private long warmupErrors;
    private String firstError = "";

    Tally(long fromNanos, long untilNanos) {
        this.fromNanos = fromNanos;
        this.untilNanos = untilNanos;
    }

    /**
     * Counts a cycle if it ended inside the window; the servers' CPU time is read at the same two instants. A cycle
     * that was still in flight at the end only raises the maximum, because otherwise a cluster that hangs would look
     * fast.
     */
    void cycle(long beganNanos, long endedNanos) {
        if (isInside(endedNanos)) {
            latencies.record(endedNanos - beganNanos);
        } else if (isOver(endedNanos) && !isOver(beganNanos)) {
            latencies.stretchMax(untilNanos - beganNanos);
        }
    }

    /**
     * Counts an error. Errors of the warm-up are counted separately: they are reported, but do not make a run invalid.
     */
    void error(long nowNanos, Exception error) {
        if (isInside(nowNanos)) {
            errors++;
        } else if (!isOver(nowNanos)) {
            warmupErrors++;
        }
        if (firstError.isEmpty() && !isOver(nowNanos)) {
            firstError = String.valueOf(error.getMessage());
        }
    }

    boolean isOver(long nowNanos) {
        return nowNanos - untilNanos >= 0;
    }

    LatencyHistogram latencies() {
        return latencies;
    }

    long errors() {
        return errors;
    }

    long warmupErrors() {
        return warmupErrors;
    }

    String firstError() {
        return firstError;
    }

    static LatencyHistogram sum(List<Tally> tallies) {
        var sum = new LatencyHistogram();
        tallies.forEach(tally -> sum.add(tally.latencies));
        return sum;
    }

    static Run.Errors trouble(List<Tally> tallies, long retries, long connections) {
        return new Run.Errors(
                tallies.stream().mapToLong(Tally::errors).sum(),
                tallies.stream().mapToLong(Tally::warmupErrors).sum(),
                tallies.stream()
                        .map(Tally::firstError)
                        .filter(error -> !error.isEmpty())
                        .findFirst()
                        .orElse(""),
                retries,
                connections);
    }

    private boolean isInside(long nowNanos) {
        return nowNanos - fromNanos >= 0 && nowNanos - untilNanos < 0;
    }
}
