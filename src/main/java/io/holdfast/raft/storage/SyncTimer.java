package io.holdfast.raft.storage;

import java.util.OptionalLong;

/** Counts the syncs of this node's logs, and their duration. Thread-safe. */
public final class SyncTimer {

    /** The totals since the start of the process. */
    public record Totals(long count, long nanos) {
        public static final Totals NONE = new Totals(0, 0);
    }

    private Totals totals = Totals.NONE;
    private long fastestNanos = Long.MAX_VALUE;

    public synchronized void record(long nanos) {
        totals = new Totals(totals.count() + 1, totals.nanos() + nanos);
        fastestNanos = Math.min(fastestNanos, nanos);
    }

    /** Returns the duration of the fastest sync since the previous call, if there was a sync. */
    public synchronized OptionalLong takeFastestNanos() {
        long nanos = fastestNanos;
        fastestNanos = Long.MAX_VALUE;
        return nanos == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(nanos);
    }

    public synchronized Totals totals() {
        return totals;
    }
}
