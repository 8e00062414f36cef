package io.holdfast.spring;

import io.holdfast.client.EntryOptions;
import io.holdfast.client.SharedCache;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects changes since the start of a transaction or persistence context, which can supply data as old as itself. A fill
 * lease or a placeholder detects only changes since the cache miss.
 *
 * <p>Each put and eviction first rewrites a marker entry, chosen by the hash of the key. If this process knew the marker's
 * current version before that start, the key has not changed since. No clocks of different hosts are compared.
 */
final class EvictionMarkers {

    private static final int STRIPES = 1_024;
    private static final String PREFIX = "#evicted-";
    private static final String ALL_KEYS = PREFIX + "all";

    /** Markers outlast transactions. They have no tag, so they survive the clearing of the Spring cache. */
    private static final EntryOptions OPTIONS = EntryOptions.defaults().ttl(Duration.ofDays(1));

    private record KnownVersion(long version, long sinceNanos) {}

    private final SharedCache cache;
    private final Map<String, KnownVersion> known = new ConcurrentHashMap<>();

    EvictionMarkers(SharedCache cache) {
        this.cache = cache;
    }

    void beforeChange(CacheKey key) {
        rewrite(markerOf(key));
    }

    void beforeClear() {
        rewrite(ALL_KEYS);
    }

    private void rewrite(String marker) {
        knownSince(marker, cache.put(marker, CacheEntryFormat.PLACEHOLDER, OPTIONS));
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
