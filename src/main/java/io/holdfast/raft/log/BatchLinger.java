package io.holdfast.raft.log;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Decides how long the next log entry waits for the clients that were served by the previous one. Busy clients send
 * their next request at once. Without a wait they split into two groups that take turns, and each request takes two
 * commits; with it they share one.
 *
 * <p>A single client never waits, and multiple clients wait at most as long as the last commit took. A saturated node
 * waits longer, because requests are still queued for a processor and an extra entry would delay them further. After
 * an unsuccessful wait, the next few entries do not wait. Not thread-safe.
 */
final class BatchLinger {

    static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);
    static final long SATURATED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    /** How often a wait checks whether the node is still saturated. */
    static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    static final int ENTRIES_SKIPPED = 8;

    private final BooleanSupplier isSaturated;
    private int expected;
    private long endNanos;
    private long saturatedEndNanos;
    private int skipped;

    /** @param isSaturated whether requests wait for a processor at this moment */
    BatchLinger(BooleanSupplier isSaturated) {
        this.isSaturated = isSaturated;
    }

    /**
     * Called when an entry is no longer in flight.
     *
     * @param requests the number of requests in the entry plus those waiting for the next one
     */
    void entryEnded(int requests, long startedNanos, long nowNanos) {
        expected = skipped > 0 ? 0 : requests;
        skipped = Math.max(0, skipped - 1);
        endNanos = nowNanos + Math.min(NANOS_MAX, nowNanos - startedNanos);
        saturatedEndNanos = nowNanos + SATURATED_NANOS_MAX;
    }

    /** How long a batch of this size should wait for more requests before the next check; 0 if it is due. */
    long leftNanos(int waiting, long nowNanos) {
        if (waiting >= expected) {
            return 0;
        }
        if (endNanos - nowNanos > 0) {
            return endNanos - nowNanos;
        }
        long left = Math.min(CHECK_NANOS, saturatedEndNanos - nowNanos);
        return left > 0 && isSaturated.getAsBoolean() ? left : 0;
    }

    /** Called when no request has arrived during a wait. */
    void waitedInVain() {
        skipped = ENTRIES_SKIPPED;
    }
}
