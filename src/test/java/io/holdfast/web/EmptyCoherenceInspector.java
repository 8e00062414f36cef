package io.holdfast.web;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.CoherenceInspector;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reports that no node keeps copies. */
final class EmptyCoherenceInspector implements CoherenceInspector {

    @Override
    public Views of(CacheKey key, List<String> nodes) {
        return new Views(null, List.of());
    }

    @Override
    public Map<String, List<CopyCounts>> copyCountsByNode(Set<String> nodes) {
        return Map.of();
    }

    @Override
    public long leaseLapses() {
        return 0;
    }

    @Override
    public Map<String, Long> lines(CacheName cache) {
        return Map.of();
    }

    @Override
    public InvalidationCounts invalidationCounts(CacheName cache) {
        return new InvalidationCounts(0, 0, 0, 0);
    }

    @Override
    public RefreshCounts refreshCounts(CacheName cache) {
        return new RefreshCounts(0, 0);
    }
}
