package io.holdfast.cache.web;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.catalog.CacheCatalogPrimitive;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.EntryReader;
import io.holdfast.cache.service.ReadCounters;
import io.holdfast.web.Api;
import io.holdfast.web.routing.AnyNodeCollection;
import java.util.Map;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class CacheWebConfiguration {

    /** Leaves room for JSON around the values, and for base64. */
    private static final int BATCH_BYTES_MAX = 3 << 20;

    @Bean
    CacheCatalogPrimitive cacheCatalogPrimitive() {
        return CacheCatalogPrimitive.CACHES;
    }

    @Bean
    CachePrimitive cachePrimitive() {
        return CachePrimitive.CACHE;
    }

    /** Operations on the contents of a cache are answered by any node. */
    @Bean
    AnyNodeCollection belowCaches() {
        return new AnyNodeCollection(
                Api.V1 + "/caches",
                Map.of(
                        "entries/",
                        CacheLimits.VALUE_BYTES_MAX,
                        "entries/edit",
                        BATCH_BYTES_MAX,
                        "entries/batch-put",
                        BATCH_BYTES_MAX,
                        "entries/batch-get",
                        BATCH_BYTES_MAX,
                        "entries/batch-delete",
                        BATCH_BYTES_MAX));
    }

    @Bean
    AnyNodeCollection belowCacheClients() {
        return new AnyNodeCollection(CacheClientController.PATH, Map.of());
    }

    /** Runs after authentication. */
    @Bean
    FilterRegistrationBean<CacheHitFilter> hitFilter(
            CacheRouter cacheRouter, EntryReader entryReader, ReadCounters readCounters) {
        var registration = new FilterRegistrationBean<>(new CacheHitFilter(cacheRouter, entryReader, readCounters));
        registration.setOrder(1);
        return registration;
    }
}
