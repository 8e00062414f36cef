package io.holdfast.disk;

import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;

/** RocksDB's settings, with the reasons for values other than the defaults. */
final class RocksSettings implements AutoCloseable {

    /**
     * Values from this size on are stored in blob files, which are deleted or rewritten separately and take no part in
     * compactions.
     */
    private static final long BODY_BYTES_MIN = 512;

    /**
     * The size of a blob file. A single value that is still in use keeps at most this much disk space until it is
     * moved.
     */
    private static final long BODY_FILE_BYTES = 32L << 20;

    /** The size of a write buffer: small, so that a snapshot does not wait long for its flush. */
    private static final long BUFFER_BYTES = 8L << 20;

    private static final int BUFFERS_MAX = 4;

    /**
     * After each range deletion, the next read sorts all those in the write buffer again. This many range deletions
     * trigger a flush.
     */
    private static final int REMOVED_RANGES_MAX = 256;

    /** Flushed files are tiny without the large values, so more of them may wait for compaction than by default. */
    private static final int UNMERGED = 8;

    private static final int UNMERGED_SLOW = 48;
    private static final int UNMERGED_MAX = 96;
    private static final long BLOCK_BYTES = 16L << 10;
    private static final long TABLE_BYTES = 16L << 20;
    private static final int OPEN_FILES_MAX = 256;

    /**
     * A table file is split when it would overlap more than this many bytes in the next level. The deletions at the
     * head of a queue lie at both ends of the key range of its message headers; in one table, they would make every
     * compaction copy the headers of the whole backlog.
     */
    private static final long OVERLAP_BYTES_MAX = 3 * TABLE_BYTES;

    /** A table with this many deletions within a window of rows is compacted early. */
    private static final long REMOVALS_WINDOW = 4_096;

    private static final long REMOVALS_TRIGGER = 2_048;

    private final TablePropertiesCollectorFactory removals =
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                    REMOVALS_WINDOW, REMOVALS_TRIGGER, 0.5);
    private final Options options;

    RocksSettings(StoreMemory.Shared memory) {
        options = new Options().setCreateIfMissing(true);
        tables(memory);
        bodies();
        background();
        quiet();
    }

    private void tables(StoreMemory.Shared memory) {
        options.setTableFormatConfig(new BlockBasedTableConfig()
                .setBlockCache(memory.cache())
                .setBlockSize(BLOCK_BYTES)
                // Outside the cache, the memory for indexes would grow with the amount of data.
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(false));
        options.setWriteBufferManager(memory.changes());
        options.setWriteBufferSize(BUFFER_BYTES);
        options.setMaxWriteBufferNumber(BUFFERS_MAX);
        options.setMemtableMaxRangeDeletions(REMOVED_RANGES_MAX);
        options.setTargetFileSizeBase(TABLE_BYTES);
        options.setMaxBytesForLevelBase(4 * TABLE_BYTES);
        options.setMaxCompactionBytes(OVERLAP_BYTES_MAX);
        options.setLevel0FileNumCompactionTrigger(UNMERGED);
        options.setLevel0SlowdownWritesTrigger(UNMERGED_SLOW);
        options.setLevel0StopWritesTrigger(UNMERGED_MAX);
        options.setMaxOpenFiles(OPEN_FILES_MAX);
        // All keys and short rows are read at start; compression of large values is set for the blob files.
        options.setCompressionType(CompressionType.NO_COMPRESSION);
    }

    private void bodies() {
        options.setEnableBlobFiles(true);
        options.setMinBlobSize(BODY_BYTES_MIN);
        options.setBlobFileSize(BODY_FILE_BYTES);
        options.setBlobCompressionType(CompressionType.LZ4_COMPRESSION);
        // A compaction would keep a read-ahead buffer, at least as large as a value, for every blob file that it
        // visits.
        // That memory is outside the cache, and would grow with the backlog.
        options.setBlobCompactionReadaheadSize(0);
        // Enabled until the BlobGarbagePolicy turns it off.
        options.setEnableBlobGarbageCollection(true);
        // Compactions move the values out of the oldest blob files, so this decides how often a long-lived value is
        // rewritten.
        options.setBlobGarbageCollectionAgeCutoff(0.25);
        options.setBlobGarbageCollectionForceThreshold(0.5);
        options.setTablePropertiesCollectorFactory(List.of(removals));
    }

    private void background() {
        options.setMaxBackgroundJobs(2);
        // Otherwise a large file is written to disk all at once, and all other writes wait for it.
        options.setBytesPerSync(1L << 20);
        options.setAvoidUnnecessaryBlockingIO(true);
        // Changes that were not flushed when the node stops are in the Raft log.
        options.setAvoidFlushDuringShutdown(true);
        options.setSkipStatsUpdateOnDbOpen(true);
        // Each snapshot copies the manifest, which by default grows to 1 GiB.
        options.setMaxManifestFileSize(1L << 20);
    }

    private void quiet() {
        options.setInfoLogLevel(InfoLogLevel.WARN_LEVEL);
        options.setKeepLogFileNum(1);
        options.setMaxLogFileSize(1L << 20);
        options.setStatsDumpPeriodSec(0);
        options.setStatsPersistPeriodSec(0);
    }

    Options options() {
        return options;
    }

    @Override
    public void close() {
        options.close();
        removals.close();
    }
}
