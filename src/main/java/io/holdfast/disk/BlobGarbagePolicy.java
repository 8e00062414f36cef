package io.holdfast.disk;

import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Turns RocksDB's collection of blob garbage off while a large database has little of it.
 *
 * <p>The collection copies the values of the oldest blob files in every compaction, whether those files hold garbage or
 * not. A growing backlog would be copied again and again, and compactions would fall behind until RocksDB holds up the
 * writers. A blob file of nothing but garbage is deleted even while the collection is off.
 */
final class BlobGarbagePolicy {

    /**
     * Below this total blob size, garbage collection is always on: it is cheap for a small database, where garbage
     * also grows fastest.
     */
    static final long SMALL_BYTES = 64L << 20;

    private static final int GARBAGE_PERCENT_MAX = 10;

    private boolean collecting = true;

    /** Enables or disables blob garbage collection, based on the amount of garbage that compactions have found. */
    synchronized void adjust(RocksDB database) throws RocksDBException {
        long bytes = database.getLongProperty("rocksdb.live-blob-file-size");
        long garbage = database.getLongProperty("rocksdb.live-blob-file-garbage-size");
        boolean wanted = bytes < SMALL_BYTES || garbage > bytes / 100 * GARBAGE_PERCENT_MAX;
        if (wanted != collecting) {
            database.setOptions(MutableColumnFamilyOptions.builder()
                    .setEnableBlobGarbageCollection(wanted)
                    .build());
            collecting = wanted;
        }
    }
}
