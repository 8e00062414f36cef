package io.holdfast.cache.service;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.catalog.CacheDefinition;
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

    /** Maximum size of all values in one response. */
    private static final long ANSWER_BYTES_MAX = 4L << 20;

    /** Number of entries to read at a time while their sizes are unknown. */
    private static final int READ_TOGETHER = 16;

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
        var results = new ArrayList<ItemRead>();
        long bytes = 0;
        while (results.size() < names.size() && bytes <= ANSWER_BYTES_MAX) {
            int read = results.size();
            var some = names.subList(read, Math.min(names.size(), read + together(read, bytes)));
            for (var readResult : readAll(some)) {
                readCounters.count(names.get(results.size()), ReadCounters.Kind.of(readResult));
                var key = names.get(results.size()).key();
                long copyMillis = lifetimes.get(results.size());
                var content = readResult.content();
                if (readResult.state() != ReadResult.State.PRESENT || content == null) {
                    results.add(new ItemRead.Missing(key, readResult.state(), copyMillis));
                    continue;
                }
                var plain = ValueCompression.plain(content);
                bytes += plain.remaining();
                results.add(
                        bytes > ANSWER_BYTES_MAX
                                ? new ItemRead.Omitted(key, readResult.version())
                                : new ItemRead.Found(key, readResult, plain, content.type(), copyMillis));
            }
        }
        names.subList(results.size(), names.size()).forEach(name -> results.add(new ItemRead.Omitted(name.key(), 0)));
        return results;
    }

    /** Reads local copies on this thread, and the other entries in parallel. */
    private List<ReadResult> readAll(List<CacheKey> keys) {
        var results = new ArrayList<ReadResult>(keys.size());
        var misses = new ArrayList<Integer>();
        for (var key : keys) {
            var copy = entryAccess.read(key, ReadConsistency.LOCAL_COPY);
            if (copy.state() == ReadResult.State.UNKNOWN) {
                misses.add(results.size());
            }
            results.add(copy);
        }
        var fetched =
                cacheRouter.each(misses, index -> entryAccess.read(keys.get(index), ReadConsistency.LINEARIZABLE));
        for (int i = 0; i < misses.size(); i++) {
            results.set(misses.get(i), fetched.get(i));
        }
        return results;
    }

    /** How many entries to read next, estimated from the remaining space and the sizes read so far. */
    private static int together(int read, long bytes) {
        return read == 0
                ? READ_TOGETHER
                : (int) Math.max(READ_TOGETHER, (ANSWER_BYTES_MAX - bytes) * read / Math.max(read, bytes));
    }
}
