package io.holdfast.raft.storage;

import io.holdfast.core.Limit;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.disk.LogFiles;
import io.holdfast.raft.config.ConsensusProperties;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Limits the disk space that the Raft logs of all groups of a node take together. A group's log reaches back to the
 * older of its last two snapshots, so only a snapshot makes it shorter.
 *
 * <p>A group is due for a snapshot when it has logged {@code snapshotBytes} since the last one. Once all logs together
 * have used half of the budget, a smaller amount is enough, so that they stay within it, whichever groups are
 * busy, as long as snapshots keep up with the writes.
 *
 * <p>The limit is soft. Writes do not wait for snapshots, and a follower must append whatever its leader sends, so the
 * logs can exceed the budget while a snapshot is written. Snapshots then remain due until the logs fit again, even if
 * no more entries arrive. {@code DiskLimit} protects the volume itself.
 */
public final class LogBudget implements UsageSource {

    /** The default budget, if the volume has room for several times as much. */
    private static final long DEFAULT_BYTES = 1L << 30;

    private static final int VOLUME_DIVISOR = 5;

    /**
     * The number of budget shares per group. After half of the budget is used, a group's log can grow by two more
     * shares: one until its next snapshot, and one until the following snapshot, which frees the first share. The
     * remainder covers entries that arrive while a snapshot is written, and segments that cannot be purged because
     * their last entry is still needed.
     */
    private static final int PARTS = 5;

    private final long bytesMax;
    private final long snapshotBytes;
    private final long part;
    private final List<Log> logs = new CopyOnWriteArrayList<>();
    private volatile boolean scarce;

    /**
     * @param bytesMax the limit for all logs together
     * @param snapshotBytes the most that one log may grow between snapshots
     * @param groups the number of logs
     */
    public LogBudget(long bytesMax, long snapshotBytes, int groups) {
        this.bytesMax = bytesMax;
        this.snapshotBytes = snapshotBytes;
        this.part = Math.max(1, bytesMax / (PARTS * groups));
    }

    /** @param volumeBytes the size of the volume that the logs are on; 0 if unknown */
    public static LogBudget of(ConsensusProperties tuning, long volumeBytes, int groups) {
        long usual = volumeBytes <= 0 ? DEFAULT_BYTES : Math.min(DEFAULT_BYTES, volumeBytes / VOLUME_DIVISOR);
        var configured = tuning.logSize();
        return new LogBudget(
                configured == null ? usual : configured.toBytes(),
                tuning.snapshotSize().toBytes(),
                groups);
    }

    /**
     * The size of a log segment. Logs are purged by whole segments, so these must be small compared with a group's
     * share of the budget.
     */
    public long segmentBytes(long configured) {
        return Math.max(Math.min(configured, part / 2), ConsensusProperties.SEGMENT_MIN.toBytes());
    }

    /** Sets whether the disk has little space left; if so, all logs are kept as short as possible. */
    public void setScarce(boolean isScarce) {
        scarce = isScarce;
    }

    boolean isScarce() {
        return scarce;
    }

    /** Whether a snapshot can be postponed although it is due. */
    boolean hasRoom() {
        return !scarce && !isNearlyUsedUp();
    }

    private boolean isNearlyUsedUp() {
        return used() >= bytesMax / 4 * 3;
    }

    private boolean isTight() {
        return scarce || used() >= bytesMax / 2;
    }

    long used() {
        return logs.stream().mapToLong(Log::bytes).sum();
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.RAFT_LOG, used(), bytesMax);
    }

    Log log() {
        var log = new Log();
        logs.add(log);
        return log;
    }

    /** The size of one group's log, in the bytes of its entries. One thread adds entries; any thread may read. */
    final class Log implements AutoCloseable {

        private volatile long end;
        private volatile long snapshot;
        private volatile long begin;

        private Log() {}

        /**
         * Starts the count when the state was loaded from the newest snapshot; the entries after it have yet to be
         * applied.
         */
        void load(Path groupDirectory) {
            end = 0;
            snapshot = 0;
            begin = -LogFiles.bytes(groupDirectory);
        }

        void append(long bytes) {
            long longer = end + bytes;
            end = longer;
        }

        /** Where the log ends, to be passed to {@link #snapshotTaken} and {@link #purged} later. */
        long end() {
            return end;
        }

        void snapshotTaken(long at) {
            snapshot = at;
        }

        /** Called when everything before this position was purged. */
        void purged(long to) {
            begin = to;
        }

        long bytes() {
            return end - begin;
        }

        /** Whether the log before this position takes enough space to be purged, however few entries it has. */
        boolean isMuch(long to) {
            return to - begin >= part;
        }

        boolean isSnapshotDue() {
            long added = end - snapshot;
            // The next snapshot frees the log before the last one, however little was added since.
            return added >= snapshotBytes || (added >= part && isTight()) || (isMuch(snapshot) && isNearlyUsedUp());
        }

        @Override
        public void close() {
            logs.remove(this);
        }
    }
}
