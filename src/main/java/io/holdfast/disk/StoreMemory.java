package io.holdfast.disk;

import io.holdfast.core.Limit;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/**
 * The off-heap memory that the databases of all groups of a node share. It is bounded, whatever their size: 80 MiB, of
 * which up to 64 are write buffers and the rest is the block cache, with indexes. A group has at most 32 MiB of write
 * buffers, so four groups can go up to 128 MiB if the disk does not keep up. Another 20 MiB or so are for the library
 * and its threads. Nothing is allocated before a database is opened.
 *
 * <p>On the heap, a group needs up to {@link InsertBuffer#bytesMax} for new rows. While a snapshot of it is written, it
 * needs that twice, and up to {@link WriteOverlay#BYTES_MAX} for changes.
 */
public final class StoreMemory implements AutoCloseable, UsageSource {

    /** The bound for write buffers and block cache together: write buffers are charged to the cache. */
    private static final long BYTES = 80L << 20;

    private static final long CHANGES_BYTES = 64L << 20;

    private final long heapBytes;
    private @Nullable Cache cache;
    private @Nullable WriteBufferManager changes;

    /** The memory that the databases share. The library is loaded on first use. */
    record Shared(Cache cache, WriteBufferManager changes, long heapBytes) {}

    /** @param heapBytes the node's memory budget */
    public StoreMemory(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    synchronized Shared shared() {
        var known = cache;
        var buffers = changes;
        if (known == null || buffers == null) {
            loadLibrary();
            known = new LRUCache(BYTES);
            buffers = new WriteBufferManager(CHANGES_BYTES, known, false);
            cache = known;
            changes = buffers;
        }
        return new Shared(known, buffers, heapBytes);
    }

    private static void loadLibrary() {
        try {
            NativeLibrary.load();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot load the native library of RocksDB through java.io.tmpdir", e);
        }
    }

    @Override
    public synchronized void reportUsage(UsageReport report) {
        report.add(Limit.STORE_MEMORY, cache == null ? 0 : cache.getUsage(), BYTES);
    }

    @Override
    public synchronized void close() {
        if (changes != null) {
            changes.close();
            changes = null;
        }
        if (cache != null) {
            cache.close();
            cache = null;
        }
    }
}
