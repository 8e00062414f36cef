package io.holdfast.cache.service;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.web.RequestMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Reads many entries, and grants the client copies of them. */
@Component
public final class BatchReader {

    /** The result of reading one key. */
    public sealed interface ItemRead {

        /**
         * @param value uncompressed
         * @param copyMillis how long the client may keep a copy; 0 if it must not, {@link Long#MAX_VALUE} for no limit
         */
        record Found(String key, ReadResult entry, ByteBuffer value, String contentType, long copyMillis)
                implements ItemRead {}

        record Missing(String key, ReadResult.State state, long copyMillis) implements ItemRead {}

        /**
         * Omitted because the values exceed the size limit of a response.
         *
         * @param version 0 if the entry was not read
         */
        record Omitted(String key, long version) implements ItemRead {}
    }

    /** Number of entries to read at a time while their sizes are unknown. */
    private static final int READ_TOGETHER_MIN = 16;

    /** Limits the threads of a request, and the values that are read in vain if they are larger than the earlier ones. */
    private static final int READ_TOGETHER_MAX = 128;

    /** The heap for a thread that reads an entry from its home. */
    private static final long READ_BYTES = 8 * 1_024;

    private final CacheRouter cacheRouter;
    private final EntryAccess entryAccess;
    private final ReadCounters readCounters;
    private final ClientLeaseOperations leasing;

    BatchReader(
            CacheRouter cacheRouter,
            EntryAccess entryAccess,
            ReadCounters readCounters,
            ClientLeaseOperations leasing) {
        this.cacheRouter = cacheRouter;
        this.entryAccess = entryAccess;
        this.readCounters = readCounters;
        this.leasing = leasing;
    }

    /** @param holder the lease under which the client wants to keep copies; null if it keeps none */
    public List<ItemRead> read(
            CacheDefinition cache, List<CacheKey> names, ClientLeaseOperations.@Nullable Holder holder) {
        if (holder != null) {
            leasing.requireAllowed(cache);
        }
        names.forEach(name -> cacheRouter.ensurePartition(cache, cacheRouter.homeOf(name)));
        // Copies are registered before the entries are read, so that every later change invalidates them.
        var lifetimes = holder == null ? Collections.nCopies(names.size(), 0L) : leasing.grant(holder, names);
        var memory = RequestMemory.current();
        var results = new BatchResults(names, lifetimes, memory);
        for (int read = 0; read < names.size() && !results.isFull(); ) {
            int end = Math.min(names.size(), read + together(read, results.bytes()));
            readAll(names, read, end, results, memory);
            read = end;
        }
        return results.toList();
    }

    /** The memory that {@link #read} has reserved for the response with these results. */
    public static long responseBytes(List<ItemRead> reads) {
        return reads.stream().mapToLong(BatchResults::responseBytes).sum();
    }

    /** Reads local copies on this thread, and the other entries in parallel. */
    private void readAll(List<CacheKey> keys, int from, int to, BatchResults results, RequestMemory memory) {
        var misses = new ArrayList<Integer>();
        for (int index = from; index < to && !results.isFull(); index++) {
            var copy = entryAccess.read(keys.get(index), ReadConsistency.LOCAL_COPY);
            if (copy.state() == ReadResult.State.UNKNOWN) {
                misses.add(index);
            } else {
                results.add(index, counted(keys.get(index), copy));
            }
        }
        memory.reserve(READ_BYTES * misses.size());
        var unused = cacheRouter.each(misses, index -> {
            var key = keys.get(index);
            results.add(index, counted(key, entryAccess.read(key, ReadConsistency.LINEARIZABLE)));
            return index;
        });
        memory.release(READ_BYTES * misses.size());
    }

    private ReadResult counted(CacheKey key, ReadResult readResult) {
        readCounters.count(key, ReadCounters.Kind.of(readResult));
        return readResult;
    }

    /** How many entries to read next, estimated from the remaining space and the sizes read so far. */
    private static int together(int read, long bytes) {
        long fitting = (BatchResults.BYTES_MAX - bytes) * read / Math.max(1, Math.max(read, bytes));
        return Math.clamp(fitting, READ_TOGETHER_MIN, READ_TOGETHER_MAX);
    }
}
