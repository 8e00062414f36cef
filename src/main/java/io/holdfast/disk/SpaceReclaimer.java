package io.holdfast.disk;

import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Frees the disk space of deleted rows, which RocksDB would otherwise keep until further writes cause a flush or a
 * compaction.
 */
final class SpaceReclaimer {

    /** The number of pending deletions that triggers an immediate flush. */
    private static final long PENDING_DELETIONS_MAX = 256;

    private final RemovedRanges removed;
    private final BlobGarbagePolicy blobGarbage = new BlobGarbagePolicy();
    private volatile long rowsSeen;

    SpaceReclaimer(RemovedRanges removed) {
        this.removed = removed;
    }

    /**
     * Flushes deletions if there are many, or if nothing was written since the last call. Then compacts deleted ranges,
     * and applies the {@link BlobGarbagePolicy}.
     *
     * @return whether no compaction is running or pending
     */
    boolean reclaim(RocksDB database) throws RocksDBException {
        long deletions = database.getLongProperty("rocksdb.num-deletes-active-mem-table");
        long rows = database.getLongProperty("rocksdb.num-entries-active-mem-table");
        boolean isIdle = rows == rowsSeen;
        rowsSeen = rows;
        if (deletions >= PENDING_DELETIONS_MAX || (deletions > 0 && isIdle)) {
            try (var flush = new FlushOptions().setWaitForFlush(true)) {
                database.flush(flush);
            }
        }
        removed.compact(database);
        blobGarbage.adjust(database);
        return database.getLongProperty("rocksdb.num-running-compactions") == 0
                && database.getLongProperty("rocksdb.compaction-pending") == 0;
    }
}
