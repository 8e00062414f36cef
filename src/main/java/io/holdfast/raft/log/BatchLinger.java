package io.holdfast.raft.log;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long the next log entry waits for the clients that the last one has answered. Busy clients send their next
 * request at once. Without a wait they split into two groups that take turns, and each request takes two commits; with it
 * they share one.
 *
 * <p>A single client never waits, and others no longer than the last commit took. After a wait in vain there is none for
 * some entries. Not thread-safe.
 */
final class BatchLinger {

    static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);
    static final int ENTRIES_SKIPPED = 8;

    private int expected;
    private long endNanos;
    private int skipped;

    /**
     * Called when an entry is no longer in flight.
     *
     * @param requests those in the entry, and those that wait for the next one
     */
    void entryEnded(int requests, long startedNanos, long nowNanos) {
        expected = skipped > 0 ? 0 : requests;
        skipped = Math.max(0, skipped - 1);
        endNanos = nowNanos + Math.min(NANOS_MAX, nowNanos - startedNanos);
    }

    /** How much longer so many requests wait for more; 0 if their entry is due. */
    long leftNanos(int waiting, long nowNanos) {
        return waiting >= expected ? 0 : Math.max(0, endNanos - nowNanos);
    }

    /** Called when no request has arrived during a wait. */
    void waitedInVain() {
        skipped = ENTRIES_SKIPPED;
    }
}
