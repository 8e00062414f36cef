package io.holdfast.cache.partition;

import io.holdfast.cache.CacheLimits;

/**
 * Removes purged and cleared entries, a bounded number of rows at a time. It visits all entries older than the last
 * purge, and starts again if there was another one meanwhile. Purge records that no entry depends on are removed too.
 */
final class RemovedEntrySweep {

    /** The state of the sweep in a snapshot. */
    record SweepRow(long lastPurge, long swept, long target, long atVersion, String atKey, long due) {}

    private final CachePartition partition;
    /** The sequence of the last purge of a tag. */
    long lastPurge = EntryRow.NO_VERSION;
    /** All entries older than this have been checked against the purges and clears up to it. */
    long swept = EntryRow.NO_VERSION;
    /** The sweep ends at this version; {@link EntryRow#NO_VERSION} while it is idle. */
    private long target = EntryRow.NO_VERSION;

    private EntryRow at = new EntryRow("");
    private long due = EntryRow.NEVER;

    RemovedEntrySweep(CachePartition partition) {
        this.partition = partition;
    }

    boolean isRunning() {
        return target != EntryRow.NO_VERSION;
    }

    /** Starts a sweep after a purge or clear. */
    void begin(CacheStepContext step) {
        if (!isRunning()) {
            restart();
            due = step.millis();
        }
    }

    /** Records that the last purge affects no entry. A sweep that is running still starts again for it. */
    void skip() {
        if (!isRunning()) {
            swept = lastPurge;
        }
    }

    private void restart() {
        target = partition.lastFloor();
        at = new EntryRow("");
        at.version = EntryRow.NO_VERSION;
    }

    /** Visits at most this many rows; returns how many it has visited. */
    int pass(CacheStepContext step, int most) {
        int looked = 0;
        var entryExpiry = new EntryExpiry(partition);
        while (isRunning() && looked < most) {
            var row = partition.byVersion.higher(at);
            if (row == null || row.version >= target) {
                finish();
                continue;
            }
            looked++;
            mark(row);
            entryExpiry.update(row, step);
        }
        return looked;
    }

    private void mark(EntryRow row) {
        at = new EntryRow(row.key);
        at.version = row.version;
    }

    private void finish() {
        swept = target;
        target = EntryRow.NO_VERSION;
        due = EntryRow.NEVER;
        if (partition.lastFloor() > swept) {
            restart();
            due = 0;
        }
    }

    /** Removes purge records that nothing depends on any more. */
    void forget(CacheStepContext step) {
        while (partition.tagPurges.eldest() <= swept && floorDue() <= step.millis()) {
            forgetEldest(false);
        }
    }

    /** If a backing store may have purged entries, purges are remembered as long as there is room. */
    private long floorDue() {
        return partition.isBacked() ? EntryRow.NEVER : partition.tagPurges.nextDue();
    }

    private void forgetEldest(boolean summarizes) {
        long version = partition.tagPurges.eldest();
        var tag = partition.tagPurges.forgetEldest();
        partition.fillFloor = Math.max(partition.fillFloor, version);
        if (summarizes) {
            new PurgeSummary(partition.storage).add(tag, version);
        } else {
            partition.purgeFloor = Math.max(partition.purgeFloor, version);
        }
    }

    /** Makes room for this many purges; returns false if that is not possible. */
    boolean hasRoom(int more, boolean summarizes) {
        while (partition.tagPurges.size() + more > CacheLimits.FLOORS_MAX && partition.tagPurges.eldest() <= swept) {
            forgetEldest(summarizes && partition.isBacked());
        }
        return partition.tagPurges.size() + more <= CacheLimits.FLOORS_MAX;
    }

    long nextDue() {
        return isRunning() ? due : floorDue();
    }

    SweepRow save() {
        return new SweepRow(lastPurge, swept, target, at.version, at.key, due);
    }

    void load(SweepRow row) {
        lastPurge = row.lastPurge();
        swept = row.swept();
        target = row.target();
        at = new EntryRow(row.atKey());
        at.version = row.atVersion();
        due = row.due();
    }
}
