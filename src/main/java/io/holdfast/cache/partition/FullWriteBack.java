package io.holdfast.cache.partition;

/**
 * Writes the whole partition to the backing store again after the store has lost data. It marks a bounded number of
 * rows as dirty at a time; rows that it has not reached yet count as dirty too.
 */
final class FullWriteBack {

    /** The state of the write-back in a snapshot. */
    record SavedPosition(long target, long cursorVersion, String cursorKey) {}

    private final CachePartition partition;
    /** The version at which the write-back ends; {@link EntryRow#NO_VERSION} while it is idle. */
    private long target = EntryRow.NO_VERSION;

    /** The last row that the scan has visited. */
    private EntryRow cursor = new EntryRow("");

    FullWriteBack(CachePartition partition) {
        this.partition = partition;
    }

    boolean isRunning() {
        return target != EntryRow.NO_VERSION;
    }

    /** Starts at the oldest row, even if another write-back is in progress. */
    void begin(CacheStepContext step) {
        target = step.sequence();
        cursor = new EntryRow("");
        cursor.version = EntryRow.NO_VERSION;
    }

    /** Whether the row has yet to be marked as dirty. */
    boolean covers(EntryRow row) {
        return isRunning() && row.version < target && EntryRow.BY_VERSION.compare(row, cursor) > 0;
    }

    /** Whether the scan has passed this row, so that all rows marked as dirty later sort after it. */
    boolean hasPassed(EntryRow row) {
        return !isRunning() || EntryRow.BY_VERSION.compare(row, cursor) <= 0;
    }

    /** Visits at most this many rows; returns how many it has visited. */
    int scan(int rowsMax) {
        int visited = 0;
        while (isRunning() && visited < rowsMax) {
            var row = partition.byVersion.higher(cursor);
            if (row == null || row.version >= target) {
                target = EntryRow.NO_VERSION;
                return visited;
            }
            visited++;
            cursor = new EntryRow(row.key);
            cursor.version = row.version;
            if (!row.dirty) {
                partition.removeFromIndexes(row);
                row.dirty = true;
                partition.save(row);
            }
        }
        return visited;
    }

    /** Continues in every timer step until it is complete. */
    long nextDue() {
        return isRunning() ? 0 : EntryRow.NEVER;
    }

    SavedPosition save() {
        return new SavedPosition(target, cursor.version, cursor.key);
    }

    void load(SavedPosition row) {
        target = row.target();
        cursor = new EntryRow(row.cursorKey());
        cursor.version = row.cursorVersion();
    }
}
