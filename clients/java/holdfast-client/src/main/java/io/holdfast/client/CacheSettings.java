package io.holdfast.client;

import java.time.Duration;

/**
 * The settings of a cache. Instances are immutable; each method returns a modified copy. The server supplies the
 * defaults and validates the values.
 */
public final class CacheSettings {

    /** The backing store of a cache. */
    public enum Backing {
        /** Entries are stored only in the cluster. */
        NONE,
        /** Entries are also written to Redis, and misses are looked up there. */
        REDIS
    }

    /** The order in which a full cache evicts entries. */
    public enum Eviction {
        /** Unused entries are evicted first. */
        USE,
        /** The least recently written entries are evicted first. */
        WRITTEN,
        /** No entry is evicted; a full cache refuses to grow. This can be chosen only at creation, and is final. */
        NONE
    }

    /** The nodes that may keep copies of an entry. */
    public enum Copies {
        /** Every node. */
        ALL,
        /** The nodes in the region of the entry's leader, so that writes do not wait for other regions. */
        LEADER_REGION
    }

    final Settings values;

    private CacheSettings(Settings values) {
        this.values = values;
    }

    /** Returns the default settings. */
    public static CacheSettings defaults() {
        return new CacheSettings(Settings.NONE);
    }

    /** Sets the default time to live of entries, which must be positive. */
    public CacheSettings ttl(Duration time) {
        return new CacheSettings(values.with("ttl", Request.lifetime(time)));
    }

    /** Lets entries without a time to live of their own never expire, which is the default. */
    public CacheSettings neverExpires() {
        return new CacheSettings(values.with("ttl", Duration.ZERO));
    }

    /** Sets the size above which entries are evicted. The default is 1 GiB. */
    public CacheSettings maxBytes(long bytes) {
        return new CacheSettings(values.with("maxBytes", bytes));
    }

    /** Sets how long an expired entry is still returned, marked as stale, while one caller reloads it. */
    public CacheSettings staleWhileRevalidate(Duration time) {
        return new CacheSettings(values.with("staleWhileRevalidate", time));
    }

    /** Sets how long an expired entry is kept for HTTP clients that accept stale content. */
    public CacheSettings staleIfError(Duration time) {
        return new CacheSettings(values.with("staleIfError", time));
    }

    /** Shortens each time to live at random by up to the given percentage, from 0 to 50. */
    public CacheSettings jitter(int percent) {
        return new CacheSettings(values.with("jitter", percent));
    }

    /** Sets how long the absence of a value is cached. The default is 1 minute. */
    public CacheSettings negativeTtl(Duration time) {
        return new CacheSettings(values.with("negativeTtl", time));
    }

    /** Sets the backing store, which cannot be changed later. The default is {@link Backing#NONE}. */
    public CacheSettings backing(Backing store) {
        return new CacheSettings(values.with("backing", store));
    }

    /** Sets whether clients may keep {@linkplain SharedCache#withLocalCopies local copies}. The default is false. */
    public CacheSettings clientCopies(boolean allowed) {
        return new CacheSettings(values.with("clientCopies", allowed));
    }

    /** Sets the order of eviction. The default is {@link Eviction#USE}. */
    public CacheSettings eviction(Eviction order) {
        return new CacheSettings(values.with("eviction", order));
    }

    /** Sets which nodes may keep copies. The default is {@link Copies#ALL}. */
    public CacheSettings copies(Copies nodes) {
        return new CacheSettings(values.with("copies", nodes));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CacheSettings settings && values.equals(settings.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    @Override
    public String toString() {
        return "CacheSettings" + values.members();
    }
}
