package io.holdfast.raft.backup;

import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.session.SessionLimits;
import io.holdfast.store.SnapshotHeader;

/**
 * Where the groups of a restored cluster continue: above every log index and every sequence that any earlier cluster
 * has handed out, also after the backup was taken, and also after an earlier restore of the same archive. Fencing
 * tokens, versions, terms of elections and ids of messages are made from the sequence, ids of events from the index.
 *
 * <p>A number that follows the clock does that without any knowledge of the earlier clusters, as long as none of them
 * makes more than a million changes a second for as long as it runs. Only a cluster that has loaded queues from their
 * mirror may be ahead of the clock for some days; the clock then counts from there.
 */
final class RestoredPosition {

    /** 2026-01-01T00:00:00Z, before the first version. */
    private static final long EPOCH_MILLIS = 1_767_225_600_000L;

    private static final long PER_MILLI = 1_000;

    /** The distance from the archive where the clock does not help. */
    private static final long GAP = 1L << 40;

    private RestoredPosition() {}

    /**
     * @param savedMillis the time of the backup
     * @param restoredMillis the time of the restore, the same on all founders
     */
    static SnapshotHeader of(SnapshotHeader saved, long savedMillis, long restoredMillis) {
        return new SnapshotHeader(
                saved.format(),
                after(saved.index(), savedMillis, restoredMillis),
                saved.term(),
                after(saved.sequence(), savedMillis, restoredMillis),
                saved.featureLevel(),
                saved.millis());
    }

    private static long after(long saved, long savedMillis, long restoredMillis) {
        long now = byClock(restoredMillis);
        boolean isClockAhead = saved <= byClock(savedMillis) && savedMillis <= restoredMillis;
        long next = isClockAhead ? now : saved + GAP + now;
        if (next > SessionLimits.SEQUENCE_MAX) {
            throw new ConfigurationRefusedException("the clock of a founder says " + restoredMillis
                    + " ms since 1970, which leaves no room for further tokens; set the clocks, and start the nodes again"
                    + " with empty data directories");
        }
        return next;
    }

    private static long byClock(long millis) {
        return Math.max(0, millis - EPOCH_MILLIS) * PER_MILLI;
    }
}
