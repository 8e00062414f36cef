package io.holdfast.raft.log;

import java.util.function.LongSupplier;

/**
 * Cluster time on the leader: the last known time when the leader became ready (in a data group, the time
 * of the {@link OutageClock}), plus what its monotonic clock has counted since. It is read several times a
 * second and advances at most {@value #STEP_MILLIS_MAX} ms from one reading to the next, so that a stall of the leader (a
 * pause, a suspended machine) does not count: clients that tried to reach it meanwhile are served before anything
 * expires.
 */
public final class LeaderClock {

    static final long STEP_MILLIS_MAX = 250;

    private final LongSupplier nanos;
    private long millis;
    private long checkedNanos;

    public LeaderClock(LongSupplier nanos) {
        this.nanos = nanos;
        this.checkedNanos = nanos.getAsLong();
    }

    /** Resets the clock to this time, discarding locally elapsed time such as the timestamps of lost entries. */
    synchronized void start(long startMillis) {
        millis = startMillis;
        checkedNanos = nanos.getAsLong();
    }

    /** Advances to now, but by no more than {@value #STEP_MILLIS_MAX} ms, and returns the time. */
    synchronized long tick() {
        long now = nanos.getAsLong();
        long passed = (now - checkedNanos) / 1_000_000;
        if (passed > STEP_MILLIS_MAX) {
            millis += STEP_MILLIS_MAX;
            checkedNanos = now;
        } else {
            millis += passed;
            checkedNanos += passed * 1_000_000;
        }
        return millis;
    }
}
