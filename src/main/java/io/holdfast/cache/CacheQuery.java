package io.holdfast.cache;

import io.holdfast.core.Bounds;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Queries about the cache partitions and node leases of one data group. None changes replicated state. {@link UseEntry}
 * and {@link SelectUnused} update the eviction order, which is private to each replica; a home sends them only to its
 * own.
 */
public sealed interface CacheQuery<A extends CacheQueryResult> extends RemoteQuery<A> {

    /**
     * Reads one entry with its content.
     *
     * @param late whether to return the content even if the entry's time has expired according to the clock
     */
    record OfEntry(CacheKey key, boolean late) implements CacheQuery<CacheQueryResult.EntryLookup> {

        public OfEntry(CacheKey key) {
            this(key, false);
        }
    }

    /** Reads one entry like {@link OfEntry}, and counts that as a use of it. */
    record UseEntry(CacheKey key) implements CacheQuery<CacheQueryResult.EntryLookup> {}

    /** Returns the state and counters of a cache's partition. */
    record OfPart(CacheName cache) implements CacheQuery<CacheQueryResult.PartView> {}

    /**
     * Selects entries to evict if the partition exceeds its size limit: the least recently written, oldest first.
     *
     * @param minimum how many victims to select even if the partition fits its size limit
     */
    record SelectVictims(
            CacheName cache,
            int limit,
            @Since(FeatureBound.RECLAMATION) int minimum) implements CacheQuery<CacheQueryResult.Victims> {

        public SelectVictims(CacheName cache, int limit) {
            this(cache, limit, 0);
        }

        public SelectVictims {
            Bounds.check("limit", limit, 1, CacheLimits.EVICTION_MAX);
        }
    }

    /**
     * Selects entries to evict in the order of the cache's settings.
     *
     * @param uses what nodes have reported about the candidates of the previous selection
     * @param lookahead how many candidates to return beyond the victims
     * @param minimum how many victims to select even if the partition fits its size limit
     */
    record SelectUnused(
            CacheName cache,
            List<CopyUse> uses,
            int lookahead,
            @Since(FeatureBound.RECLAMATION) int minimum) implements CacheQuery<CacheQueryResult.Selection> {

        public SelectUnused {
            uses = List.copyOf(uses);
            Bounds.check("lookahead", lookahead, 0, CacheLimits.EVICTION_MAX);
        }
    }

    /**
     * Returns a page of entries that are waiting to be written to the backing store, ordered by version, then by key.
     *
     * @param version the page starts after this version
     * @param key and this key; an empty key comes before all keys of the version
     */
    record Dirty(CacheName cache, long version, String key, int limit)
            implements CacheQuery<CacheQueryResult.DirtyRows> {

        public Dirty {
            Bounds.check("limit", limit, 1, CacheLimits.PAGE_MAX);
        }
    }

    /**
     * Returns a page of keys, in the order of their bytes.
     *
     * @param after the page starts after this key; empty for the first page
     * @param prefix only keys that begin with it; null for all
     */
    record Keys(
            CacheName cache,
            String after,
            int limit,
            @Since(FeatureBound.REVISED_RULES) @Nullable String prefix,
            @Since(FeatureBound.SAFE_DEFAULTS) boolean marksStale,
            @Since(FeatureBound.SAFE_DEFAULTS) @Nullable String tag)
            implements CacheQuery<CacheQueryResult.KeyPage> {

        public Keys(CacheName cache, String after, int limit, @Nullable String prefix) {
            this(cache, after, limit, prefix, false, null);
        }

        public Keys(CacheName cache, String after, int limit) {
            this(cache, after, limit, null);
        }

        public Keys {
            Bounds.check("limit", limit, 1, CacheLimits.PAGE_MAX);
        }
    }

    /**
     * Lists the caches that have a partition here, by name.
     *
     * @param from the first name to list; it need not exist
     */
    record ListPartitions(CacheName from, int limit) implements CacheQuery<CacheQueryResult.PartitionPage> {

        /** Sorts before every other cache name. */
        public static final CacheName FIRST = new CacheName("-");

        public ListPartitions {
            Bounds.check("limit", limit, 1, CacheLimits.PAGE_MAX);
        }
    }

    /** Returns the nodes that may keep copies, with their leases. */
    record Nodes() implements CacheQuery<CacheQueryResult.NodeLeases> {}

    /** Reads all entries whose keys begin with the prefix, with their contents. */
    record OfPrefix(CacheName cache, String prefix) implements CacheQuery<CacheQueryResult.PrefixEntries> {}

    /** Lists the rows of each partition that may be removed to free memory. */
    record ListDisposable() implements CacheQuery<CacheQueryResult.Disposable> {}
}
