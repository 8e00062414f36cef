package io.holdfast.spring;

import java.time.Duration;
import java.util.Objects;

/** The options of one cache of a {@link HoldfastCacheManager}. Instances are immutable; each setter returns a copy. */
public final class CacheOptions {

    private static final CacheOptions DEFAULTS = new CacheOptions(null, true, null, false);

    final Duration ttl;
    final boolean cacheNullValues;
    final CacheCodec codec;
    final boolean localCopies;

    private CacheOptions(Duration ttl, boolean cacheNullValues, CacheCodec codec, boolean localCopies) {
        this.ttl = ttl;
        this.cacheNullValues = cacheNullValues;
        this.codec = codec;
        this.localCopies = localCopies;
    }

    /** Returns options that use the time to live of the cache in the cluster, cache null values and use the default codec. */
    public static CacheOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Sets the time to live of each entry written, overriding that of the cache in the cluster.
     *
     * @param ttl at least one millisecond, or zero for entries that never expire
     */
    public CacheOptions ttl(Duration ttl) {
        return new CacheOptions(checkTtl(ttl), cacheNullValues, codec, localCopies);
    }

    /** Sets whether null is cached. If it is not, putting null evicts the entry. */
    public CacheOptions cacheNullValues(boolean cacheNullValues) {
        return new CacheOptions(ttl, cacheNullValues, codec, localCopies);
    }

    /** Sets the codec that replaces the default codec. */
    public CacheOptions codec(CacheCodec codec) {
        return new CacheOptions(ttl, cacheNullValues, Objects.requireNonNull(codec, "codec"), localCopies);
    }

    /**
     * Sets whether this process keeps coherent copies of the entries that it reads. If so, the cache in the cluster is
     * changed to allow that.
     *
     * @see io.holdfast.client.SharedCache#withLocalCopies
     */
    public CacheOptions localCopies(boolean localCopies) {
        return new CacheOptions(ttl, cacheNullValues, codec, localCopies);
    }

    static Duration checkTtl(Duration ttl) {
        if (!ttl.isZero() && ttl.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "the time to live must be at least 1ms, or 0 for no expiry, but is " + ttl);
        }
        return ttl;
    }
}
