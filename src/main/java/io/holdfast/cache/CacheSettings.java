package io.holdfast.cache;

import io.holdfast.core.Bounds;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Since;

/**
 * The configuration of a cache.
 *
 * @param bytesMax how many bytes of entries the cache holds; beyond it, entries are evicted
 * @param windows the lifetimes of entries that are written without their own
 * @param jitterPercent the lifetime of an entry is shortened by a random share of up to this many percent, so that
 *     entries do not all expire at once
 * @param negativeMillis how long a negative entry ("there is none") is fresh if it is written without a lifetime
 * @param backing the backing store, if any
 * @param clientCopies whether clients may keep copies of entries
 * @param eviction which entries are evicted first
 * @param copies which nodes may keep copies of entries
 */
public record CacheSettings(
        long bytesMax,
        Freshness windows,
        int jitterPercent,
        long negativeMillis,
        Backing backing,
        @Since(FeatureBound.REVISED_RULES) boolean clientCopies,
        @Since(FeatureBound.TOPOLOGY) EvictionOrder eviction,
        @Since(FeatureBound.TOPOLOGY) CopyScope copies)
        implements FeatureBound {

    /** The order in which entries are evicted. */
    public enum EvictionOrder {
        /** Entries that are not used go first. */
        USE,
        /** The least recently written entries go first. */
        WRITTEN,
        /** No entry is evicted; a full cache refuses to grow. */
        NONE
    }

    /** The nodes that may keep copies of an entry. */
    public enum CopyScope {
        ALL,
        /** Only the nodes in the region of the entry's home. */
        LEADER_REGION
    }

    /** The kind of backing store. */
    public enum Backing {
        NONE,
        /** Changes are written back to Redis. Redis may hold more than the cache, so misses are looked up there. */
        REDIS
    }

    public static final int JITTER_PERCENT_MAX = 50;

    /** The default cache settings. */
    public static final CacheSettings DEFAULT =
            new CacheSettings(1L << 30, Freshness.NEVER_EXPIRES, 0, 60_000, Backing.NONE);

    public CacheSettings(long bytesMax, Freshness windows, int jitterPercent, long negativeMillis, Backing backing) {
        this(bytesMax, windows, jitterPercent, negativeMillis, backing, false, EvictionOrder.USE, CopyScope.ALL);
    }

    public CacheSettings {
        Bounds.check("maxBytes", bytesMax, 1, CacheLimits.BYTES_MAX);
        Bounds.check("jitter", jitterPercent, 0, JITTER_PERCENT_MAX);
        Bounds.checkMillis("negativeTtl", negativeMillis, 1, CacheLimits.WINDOW_MILLIS_MAX);
        if (eviction == EvictionOrder.NONE && backing != Backing.NONE) {
            throw new IllegalArgumentException(
                    "a cache with eviction none keeps all entries itself, so it cannot have a backing store; omit one of them");
        }
    }

    public boolean evicts() {
        return eviction != EvictionOrder.NONE;
    }

    @Override
    public int featureLevel() {
        return evicts() ? FIRST : CACHE_VIEWS;
    }
}
