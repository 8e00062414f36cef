package io.holdfast.spring;

import io.holdfast.client.EntryOptions;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.SharedCache;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects evictions since the start of a transaction. A transaction can load data as old as itself, from its snapshot or
 * persistence context, whereas a fill lease detects only evictions since the cache miss.
 *
 * <p>Each eviction first rewrites a marker entry, chosen by the hash of the key. If this process knew the marker's current
 * version before a transaction began, the key has not been evicted since. No clocks of different hosts are compared.
 */
final class EvictionMarkers {

    private static final int STRIPES = 1_024;
    private static final String PREFIX = "#evicted-";
    private static final String ALL_KEYS = PREFIX + "all";

    /** Markers never expire. They have no tag, so they survive the clearing of the Spring cache. */
    private static final EntryOptions OPTIONS = EntryOptions.defaults().ttl(Duration.ZERO);

    private static final Logger LOG = LoggerFactory.getLogger(HoldfastCache.class);

    private record KnownVersion(long version, long sinceNanos) {}

    private final SharedCache cache;
    private final Map<String, KnownVersion> known = new ConcurrentHashMap<>();

    EvictionMarkers(SharedCache cache) {
        this.cache = cache;
    }

    void beforeEviction(CacheKey key) {
        rewrite(markerOf(key));
    }

    void beforeClear() {
        rewrite(ALL_KEYS);
    }

    private void rewrite(String marker) {
        try {
            knownSince(marker, cache.put(marker, CacheEntryFormat.PLACEHOLDER, OPTIONS));
        } catch (HoldfastException e) { // the eviction can still succeed, for example in a full cache
            LOG.warn(
                    "Cache {} could not record an eviction for running transactions: {}", cache.name(), e.getMessage());
        }
    }

    /** The caller must already have a fill lease or an entry version, which detects evictions after this call. */
    boolean mayBeEvictedSince(CacheKey key, long startNanos) {
        boolean mayBeEvicted = false;
        for (var marker : cache.getAll(List.of(markerOf(key), ALL_KEYS)).entrySet()) {
            mayBeEvicted |= knownSince(marker.getKey(), marker.getValue().version()) - startNanos >= 0;
        }
        return mayBeEvicted;
    }

    /** Records a version, and returns when it was first seen. */
    private long knownSince(String marker, long version) {
        var seen = new KnownVersion(version, System.nanoTime());
        return known.merge(marker, seen, (old, next) -> old.version() == version ? old : next)
                .sinceNanos();
    }

    private static String markerOf(CacheKey key) {
        return PREFIX + Math.floorMod(key.slot().hashCode(), STRIPES);
    }
}
