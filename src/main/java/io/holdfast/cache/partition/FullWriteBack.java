package io.holdfast.cache.partition;

/**
 * Writes the whole partition to the backing store again after the store has lost data. It marks a bounded number of
 * rows as dirty at a time; rows that it has not reached yet count as dirty too.
 */
final class FullWriteBack {

    /** The state of the write-back in a snapshot. */
    record ResupplyRow(long target, long atVersion, String atKey) {}

    private final CachePartition partition;
    /** The version at which the write-back ends; {@link EntryRow#NO_VERSION} while it is idle. */
    private long target = EntryRow.NO_VERSION;

    private EntryRow at = new EntryRow("");

    FullWriteBack(CachePartition partition) {
        this.partition = partition;
    }

    boolean isRunning() {
        return target != EntryRow.NO_VERSION;
    }

    /** Starts at the oldest row, even if another write-back is in progress. */
    void begin(CacheStepContext step) {
        target = step.sequence();
        at = new EntryRow("");
        at.version = EntryRow.NO_VERSION;
    }

    /** Whether the row has yet to be marked as dirty. */
    boolean covers(EntryRow row) {
        return isRunning() && row.version < target && EntryRow.BY_VERSION.compare(row, at) > 0;
    }

    /** Whether the scan has passed this row, so that all rows marked as dirty later sort after it. */
    boolean hasPassed(EntryRow row) {
        return !isRunning() || EntryRow.BY_VERSION.compare(row, at) <= 0;
    }

    /** Visits at most this many rows; returns how many it has visited. */
    int pass(int most) {
        int looked = 0;
        while (isRunning() && looked < most) {
            var row = partition.byVersion.higher(at);
            if (row == null || row.version >= target) {
                target = EntryRow.NO_VERSION;
                return looked;
            }
            looked++;
            at = new EntryRow(row.key);
            at.version = row.version;
            if (!row.dirty) {
                partition.removeFromIndexes(row);
                row.dirty = true;
                partition.save(row);
            }
        }
        return looked;
    }

    /** Continues in every timer step until it is complete. */
    long nextDue() {
        return isRunning() ? 0 : EntryRow.NEVER;
    }

    ResupplyRow save() {
        return new ResupplyRow(target, at.version, at.key);
    }

    void load(ResupplyRow row) {
        target = row.target();
        at = new EntryRow(row.atKey());
        at.version = row.atVersion();
    }
}
