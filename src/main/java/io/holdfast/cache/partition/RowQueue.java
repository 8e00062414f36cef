package io.holdfast.cache.partition;

import org.jspecify.annotations.Nullable;

/** A FIFO queue that is linked through its rows. A row is in at most one such queue. */
final class RowQueue {

    private @Nullable EntryRow oldest;
    private @Nullable EntryRow newest;

    @Nullable
    EntryRow oldest() {
        return oldest;
    }

    void add(EntryRow row) {
        row.older = newest;
        if (newest == null) {
            oldest = row;
        } else {
            newest.newer = row;
        }
        newest = row;
    }

    void remove(EntryRow row) {
        if (row.older == null) {
            oldest = row.newer;
        } else {
            row.older.newer = row.newer;
        }
        if (row.newer == null) {
            newest = row.older;
        } else {
            row.newer.older = row.older;
        }
        row.older = null;
        row.newer = null;
    }
}
