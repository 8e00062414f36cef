package io.holdfast.raft.storage;

/** Counts the syncs of this node's logs, and their duration. Thread-safe. */
public final class SyncTimer {

    /** The totals since the start of the process. */
    public record Totals(long count, long nanos) {
        public static final Totals NONE = new Totals(0, 0);
    }

    private Totals totals = Totals.NONE;

    public synchronized void record(long nanos) {
        totals = new Totals(totals.count() + 1, totals.nanos() + nanos);
    }

    public synchronized Totals totals() {
        return totals;
    }
}
