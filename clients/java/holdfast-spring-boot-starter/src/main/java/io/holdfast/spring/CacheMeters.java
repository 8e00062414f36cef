package io.holdfast.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;

/** Binds Micrometer's standard cache meters, which count the operations of this process. */
final class CacheMeters extends CacheMeterBinder<HoldfastCache> {

    CacheMeters(HoldfastCache cache) {
        super(cache, cache.getName(), Tags.of("cache.manager", "cacheManager", "name", cache.getName()));
    }

    /** Returns null, because determining the size would require a request. */
    @Override
    protected Long size() {
        return null;
    }

    @Override
    protected long hitCount() {
        var cache = getCache();
        return cache == null ? 0 : cache.store.hits.sum();
    }

    @Override
    protected Long missCount() {
        var cache = getCache();
        return cache == null ? 0 : cache.store.misses.sum();
    }

    @Override
    protected Long evictionCount() {
        return null;
    }

    @Override
    protected long putCount() {
        var cache = getCache();
        return cache == null ? 0 : cache.store.puts.sum();
    }

    @Override
    protected void bindImplementationSpecificMetrics(MeterRegistry registry) {}
}
