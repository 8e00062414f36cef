package io.holdfast.disk;

import io.holdfast.disk.WriteOverlay.Range;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/**
 * Key ranges that were deleted from a database by range deletions, to be compacted. RocksDB triggers compactions by the
 * number of single deletions and does not count range deletions: without a manual compaction it would keep the deleted
 * data for as long as little else is written there.
 *
 * <p>The ranges are compacted, and their files not simply deleted, because new rows may have been written there since.
 */
final class RemovedRanges implements AutoCloseable {

    /**
     * Ranges with less data than this are not compacted yet: compactions are expensive, and short ranges are deleted
     * all the time.
     */
    private static final long BYTES_MIN = 16L << 20;

    /** The maximum number of recorded ranges. The space of older ranges is freed by ordinary compactions. */
    static final int RANGES_MAX = 1_024;

    private final List<Range> ranges = new ArrayList<>();

    /** A running compaction observes the cancellation flag only if it was initialized before. */
    private final CompactRangeOptions options =
            new CompactRangeOptions().setExclusiveManualCompaction(false).setCanceled(false);

    synchronized void add(byte[] from, byte[] to) {
        for (int i = ranges.size() - 1; i >= 0; i--) {
            var known = ranges.get(i);
            if (Arrays.compareUnsigned(from, known.to()) <= 0 && Arrays.compareUnsigned(known.from(), to) <= 0) {
                ranges.set(i, new Range(least(from, known.from()), greatest(to, known.to())));
                return;
            }
        }
        if (ranges.size() == RANGES_MAX) {
            ranges.removeFirst();
        }
        ranges.add(new Range(from, to));
    }

    private static byte[] least(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) <= 0 ? one : other;
    }

    private static byte[] greatest(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) >= 0 ? one : other;
    }

    /** Compacts the ranges if they hold enough data, which may take a while. */
    void compact(RocksDB database) throws RocksDBException {
        var waiting = snapshot();
        if (waiting.isEmpty() || bytes(database, waiting) < BYTES_MIN) {
            return;
        }
        forget(waiting);
        try (var flush = new FlushOptions().setWaitForFlush(true)) {
            database.flush(flush);
        }
        for (var range : waiting) {
            try {
                database.compactRange(database.getDefaultColumnFamily(), range.from(), range.to(), options);
            } catch (RocksDBException e) {
                if (options.canceled() && e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                    return;
                }
                throw e;
            }
        }
    }

    private synchronized List<Range> snapshot() {
        return List.copyOf(ranges);
    }

    private synchronized void forget(List<Range> merged) {
        ranges.removeAll(merged);
    }

    /** Estimates the disk space of the ranges: their rows, and a proportional part of the blob files. */
    private static long bytes(RocksDB database, List<Range> ranges) throws RocksDBException {
        var slices = new ArrayList<Slice>();
        try {
            var asked = new ArrayList<org.rocksdb.Range>();
            for (var range : ranges) {
                var from = new Slice(range.from());
                var to = new Slice(range.to());
                slices.add(from);
                slices.add(to);
                asked.add(new org.rocksdb.Range(from, to));
            }
            long rows = Arrays.stream(database.getApproximateSizes(asked, SizeApproximationFlag.INCLUDE_FILES))
                    .sum();
            long allRows = Math.max(1, database.getLongProperty("rocksdb.total-sst-files-size"));
            long allBodies = database.getLongProperty("rocksdb.total-blob-file-size");
            return rows + (long) ((double) rows / allRows * allBodies);
        } finally {
            slices.forEach(Slice::close);
        }
    }

    /** Cancels a running compaction. Call {@link #close} after it has ended. */
    synchronized void cancel() {
        if (options.isOwningHandle()) {
            options.setCanceled(true);
        }
    }

    @Override
    public synchronized void close() {
        options.close();
    }
}
