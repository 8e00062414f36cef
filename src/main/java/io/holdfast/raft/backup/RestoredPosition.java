package io.holdfast.raft.backup;

import io.holdfast.disk.SnapshotHeader;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.session.SessionLimits;

/**
 * The starting position of a restored cluster's groups. It must exceed every log index and sequence number issued by
 * any earlier cluster, including those issued after the backup or after an earlier restore of the same archive.
 * Fencing tokens, versions, election terms and message ids derive from the sequence number, and event ids from the
 * index.
 *
 * <p>Deriving the position from the wall clock achieves this without knowing the earlier clusters, provided that none
 * of them averaged more than a million changes per second. Only a cluster that restored queues from a mirror may be
 * ahead of the clock, for some days; the elapsed time is then added to its position.
 *
 * <p>Cluster time advances by the age of the backup, so that nothing outlives its lifetime.
 */
final class RestoredPosition {

    /** 2026-01-01T00:00:00Z, before any backup was written. */
    private static final long EPOCH_MILLIS = 1_767_225_600_000L;

    private static final long PER_MILLI = 1_000;

    /** The minimum distance from the archive's position, for when the clock is not ahead of it. */
    private static final long GAP = 1L << 40;

    /** The time of a backup is rounded down by up to this much. */
    private static final long ROUNDING_MILLIS = 1_000;

    private RestoredPosition() {}

    /**
     * @param savedMillis the time of the backup
     * @param restoredMillis the time of the restore by the founders' latest clock, so that no number is reused
     * @param agreedMillis the time of the restore by a majority of their clocks, so that nothing expires early
     */
    static SnapshotHeader of(SnapshotHeader saved, long savedMillis, long restoredMillis, long agreedMillis) {
        return new SnapshotHeader(
                saved.format(),
                after(saved.index(), savedMillis, restoredMillis),
                saved.term(),
                after(saved.sequence(), savedMillis, restoredMillis),
                saved.featureLevel(),
                saved.millis() + Math.max(0, agreedMillis - savedMillis - ROUNDING_MILLIS));
    }

    private static long after(long saved, long savedMillis, long restoredMillis) {
        long now = byClock(restoredMillis);
        boolean isClockAhead = saved <= byClock(savedMillis) && savedMillis <= restoredMillis;
        long next = isClockAhead ? now : saved + GAP + now;
        if (next > SessionLimits.SEQUENCE_MAX) {
            throw new ConfigurationRefusedException("the clock of a founding node reads " + restoredMillis
                    + " ms since 1970, which leaves no room for further tokens; set the clocks, and start the nodes again"
                    + " with empty data directories");
        }
        return next;
    }

    private static long byClock(long millis) {
        return Math.max(0, millis - EPOCH_MILLIS) * PER_MILLI;
    }
}
