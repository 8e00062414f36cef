package io.holdfast.raft.log;

import java.util.function.LongSupplier;

/**
 * Cluster time on the leader: the last timestamp in the log when the leader became ready, plus what its monotonic clock
 * has counted since. It is read every {@value #LOOK_MILLIS} ms and advances at most {@value #STRIDE_MILLIS_MAX} ms from
 * one reading to the next, so that a stall of the leader (a pause, a suspended machine) does not count: clients that
 * tried to reach it meanwhile are served before anything expires.
 */
public final class LeaderClock {

    public static final long LOOK_MILLIS = 50;
    static final long STRIDE_MILLIS_MAX = 250;

    private final LongSupplier nanos;
    private long millis;
    private long lookedNanos;

    public LeaderClock(LongSupplier nanos) {
        this.nanos = nanos;
        this.lookedNanos = nanos.getAsLong();
    }

    /**
     * Continues from the last timestamp in the log and discards what was counted here before: time that this node
     * counted as a follower, or stamped on entries that were lost, has not passed for the cluster.
     */
    synchronized void start(long lastStampMillis) {
        millis = lastStampMillis;
        lookedNanos = nanos.getAsLong();
    }

    /** Advances to now, but by no more than {@value #STRIDE_MILLIS_MAX} ms, and returns the time. */
    synchronized long tick() {
        long now = nanos.getAsLong();
        long passed = (now - lookedNanos) / 1_000_000;
        if (passed > STRIDE_MILLIS_MAX) {
            millis += STRIDE_MILLIS_MAX;
            lookedNanos = now;
        } else {
            millis += passed;
            lookedNanos += passed * 1_000_000;
        }
        return millis;
    }
}
