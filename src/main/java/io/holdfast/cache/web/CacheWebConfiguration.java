package io.holdfast.cache.web;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.catalog.CacheCatalogPrimitive;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.EntryReader;
import io.holdfast.cache.service.ReadCounters;
import io.holdfast.cache.web.CacheClientResponses.ClientLeaseView;
import io.holdfast.cache.web.CacheClientResponses.ClientsView;
import io.holdfast.cache.web.CacheNodeResponses.LineView;
import io.holdfast.cache.web.CacheNodeResponses.NodesView;
import io.holdfast.cache.web.CacheResponses.CachePageView;
import io.holdfast.cache.web.CacheResponses.CacheView;
import io.holdfast.cache.web.CacheResponses.CountView;
import io.holdfast.cache.web.CacheResponses.DeletedView;
import io.holdfast.cache.web.CacheResponses.ItemsView;
import io.holdfast.cache.web.CacheResponses.KeyPageView;
import io.holdfast.cache.web.CacheResponses.PurgeView;
import io.holdfast.cache.web.CacheResponses.StatsView;
import io.holdfast.cache.web.CacheResponses.WrittenView;
import io.holdfast.cache.web.EntryController.ValueBody;
import io.holdfast.web.Api;
import io.holdfast.web.event.EventReader.EventsView;
import io.holdfast.web.openapi.ApiDocs;
import io.holdfast.web.openapi.OperationDocs;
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

    /** The operations on caches and their entries in the OpenAPI document. */
    @Bean
    ApiDocs cacheDocs() {
        return ApiDocs.of(
                CacheProblems.class,
                OperationDocs.of("defineCache", CacheView.class).common(),
                OperationDocs.of("patchCache", CacheView.class),
                OperationDocs.of("getCache", CacheView.class),
                OperationDocs.of("listCaches", CachePageView.class),
                OperationDocs.of("deleteCache", DeletedView.class).removes(),
                OperationDocs.of("listCacheEntries", KeyPageView.class),
                OperationDocs.of("getCacheView", PrefixViewBodies.Body.class),
                OperationDocs.of("getCacheLine", LineView.class),
                OperationDocs.of("getCacheStats", StatsView.class),
                OperationDocs.of("listCacheNodes", NodesView.class),
                OperationDocs.of("listCacheClients", ClientsView.class).needsNoMajority(),
                OperationDocs.of("openCacheLease", ClientLeaseView.class).reads(),
                OperationDocs.of("pollCacheLease", ClientLeaseView.class)
                        .reads()
                        .needsNoMajority(),
                OperationDocs.of("closeCacheLease").removes().reads().needsNoMajority(),
                OperationDocs.of("listCacheEvents", EventsView.class).needsNoMajority(),
                OperationDocs.of("purgeCache", PurgeView.class).removes(),
                OperationDocs.of("purgeCacheTag", PurgeView.class).removes(),
                OperationDocs.of("deleteCachePrefix", PurgeController.PrefixDeletionView.class)
                        .removes(),
                OperationDocs.of("clearCache", PurgeView.class).removes(),
                OperationDocs.of("putCacheEntry", WrittenView.class).common(),
                OperationDocs.of("getCacheEntry", ValueBody.class).common(),
                OperationDocs.of("deleteCacheEntry").removes(),
                OperationDocs.of("returnFillLease").removes(),
                OperationDocs.of("renewFillLease"),
                OperationDocs.of("patchCacheEntry"),
                OperationDocs.of("incrementCacheEntry", CountView.class),
                OperationDocs.of("getCacheEntries", ItemsView.class).reads(),
                OperationDocs.of("putCacheEntries", ItemsView.class),
                OperationDocs.of("deleteCacheEntries", ItemsView.class).removes());
    }
}
