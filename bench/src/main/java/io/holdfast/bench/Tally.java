package io.holdfast.bench;

import java.io.IOException;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The results of one thread within the measurement window. Only that thread writes to it. */
final class Tally {

    private static final int SIGNIFICANT_DIGITS = 2;

    private final long fromNanos;
    private final long untilNanos;
    private final Histogram latencies = new Histogram(SIGNIFICANT_DIGITS);
    private long unfinishedNanos;
    private @Nullable Exception failure;

    Tally(long fromNanos, long untilNanos) {
        this.fromNanos = fromNanos;
        this.untilNanos = untilNanos;
    }

    /**
     * Counts an operation if it ended inside the window; the servers' CPU time is read at the same two instants. One
     * that was still in flight at the end only raises the maximum, because otherwise a cluster that hangs would look
     * fast.
     */
    void record(long beganNanos, long endedNanos) {
        if (isOver(endedNanos)) {
            unfinishedNanos = Math.max(unfinishedNanos, untilNanos - beganNanos);
        } else if (endedNanos - fromNanos >= 0) {
            latencies.recordValue(endedNanos - beganNanos);
        }
    }

    /** Records the failure that has ended the thread. */
    void fail(Exception cause) {
        failure = cause;
    }

    boolean isOver(long nowNanos) {
        return nowNanos - untilNanos >= 0;
    }

    static long count(List<Tally> tallies) {
        return tallies.stream().mapToLong(it -> it.latencies.getTotalCount()).sum();
    }

    /** @throws IOException if one of the threads has failed, even outside the window */
    static Latencies latencies(List<Tally> tallies) throws IOException {
        var sum = new Histogram(SIGNIFICANT_DIGITS);
        long unfinished = 0;
        for (var tally : tallies) {
            if (tally.failure != null) {
                throw new IOException(tally.failure);
            }
            sum.add(tally.latencies);
            unfinished = Math.max(unfinished, tally.unfinishedNanos);
        }
        return Latencies.of(sum, unfinished);
    }
}
