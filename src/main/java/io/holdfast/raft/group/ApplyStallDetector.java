package io.holdfast.raft.group;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a replica has stopped applying entries although it knows of committed ones. Such a replica is not up to
 * date, however few entries it lacks, and will not be soon.
 */
final class ApplyStallDetector {

    static final long TIMEOUT_MILLIS = 5_000;
    private static final long TICK_MILLIS = 1_000;

    private long applied = Long.MIN_VALUE;
    private long movedMillis;
    private long nextTickMillis = Long.MIN_VALUE;
    private volatile boolean standing;

    /** Checks the group about once a second; does nothing if it is null because this node has no replica of it. */
    void tick(RaftServer.@Nullable Division here, long appliedNow) {
        if (here != null) {
            tick(
                    appliedNow,
                    () -> RaftGroupStatuses.committedAnywhere(here),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        }
    }

    /**
     * Checks about once a second; called by one thread with a monotonic time.
     *
     * @param committed the highest index that is known to be committed
     */
    void tick(long appliedNow, LongSupplier committed, long nowMillis) {
        if (nowMillis < nextTickMillis) {
            return;
        }
        nextTickMillis = nowMillis + TICK_MILLIS;
        if (appliedNow != applied || committed.getAsLong() <= appliedNow) {
            applied = appliedNow;
            movedMillis = nowMillis;
        }
        standing = nowMillis - movedMillis >= TIMEOUT_MILLIS;
    }

    boolean isStalled() {
        return standing;
    }
}
