package io.holdfast.cache.service;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.BackingStore;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.cache.access.EntryTable;
import io.holdfast.cache.access.FillLeases;
import io.holdfast.cache.access.LookupLeases;
import io.holdfast.cache.catalog.CacheCatalogMachine;
import io.holdfast.cache.catalog.CacheCatalogPrimitive;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.LifecycleStep;
import io.holdfast.cluster.ShutdownPhases;
import io.holdfast.cluster.StateMemory;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.web.ParallelCalls;
import io.holdfast.web.StateMeters;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(CacheProperties.class)
class CacheServiceConfiguration {

    @Bean
    EntryRouter entryRouter(DataGroups groups) {
        return new EntryRouter(groups);
    }

    @Bean
    FillLeases fillLeases() {
        return new FillLeases();
    }

    @Bean
    LookupLeases lookupLeases() {
        return new LookupLeases();
    }

    @Bean
    CacheRouter cacheRouter(
            CoordinationGroup coordinationGroup,
            EntryRouter entryRouter,
            EntryAccess entryAccess,
            ParallelCalls parallelCalls,
            ObjectProvider<BackingStore> store,
            FeatureLevel featureLevel,
            CounterCleanup counters) {
        return new CacheRouter(
                coordinationGroup,
                entryRouter,
                entryAccess,
                parallelCalls,
                store.getIfAvailable(() -> BackingStore.NONE),
                featureLevel,
                counters);
    }

    @Bean
    EntryReader entryReader(
            CoordinationGroup coordinationGroup,
            CacheRouter cacheRouter,
            EntryAccess entryAccess,
            CacheProperties properties,
            WaiterLimit waiters) {
        return new EntryReader(coordinationGroup.node(), cacheRouter, entryAccess, properties, waiters);
    }

    @Bean
    LifecycleStep prefixWatchShutdown(PrefixWatches watches) {
        return new LifecycleStep(ShutdownPhases.LEAD, watches::start, watches::stop);
    }

    @Bean
    EntryInspection entryInspection(CoordinationGroup coordinationGroup, CoherenceInspector views) {
        return new EntryInspection(coordinationGroup, views);
    }

    @Bean
    PeriodicTask cacheReconciler(
            PeriodicScheduler scheduler, CoordinationGroup coordinationGroup, CacheRouter cacheRouter) {
        return scheduler.task(PeriodicWork.CACHE_RECONCILER, new CacheReconciler(coordinationGroup, cacheRouter)::tick);
    }

    @Bean
    PeriodicTask cacheMeters(
            PeriodicScheduler scheduler,
            CoordinationGroup coordinationGroup,
            CacheRouter cacheRouter,
            MeterRegistry meters) {
        return scheduler.task(
                PeriodicWork.CACHE_METERS, new CacheMeters(coordinationGroup, cacheRouter, meters)::measure);
    }

    /** The local catalog may lag, so a missing cache is looked up linearizably. */
    @Bean
    PeriodicTask deletedCacheCleanup(
            PeriodicScheduler scheduler, CacheRouter cacheRouter, CounterCleanup counters, List<EntryTable> tables) {
        Predicate<CacheName> exists = cache -> cacheRouter.known(cache) != null || cacheRouter.find(cache) != null;
        return scheduler.task(PeriodicWork.CACHE_COUNTERS, () -> {
            counters.retain(exists);
            tables.forEach(table -> table.retain(exists));
        });
    }

    @Bean
    MemoryEviction memoryEviction(
            CacheRouter cacheRouter, Eviction eviction, StateMemory memory, MeterRegistry meters) {
        return new MemoryEviction(cacheRouter, eviction, memory, meters);
    }

    @Bean
    PeriodicTask memoryEvictionTask(PeriodicScheduler scheduler, MemoryEviction eviction) {
        return scheduler.selfPaced(PeriodicWork.CACHE_MEMORY, eviction::round);
    }

    @Bean
    MeterBinder cachesMeters(
            CoordinationGroup coordinationGroup,
            WaiterLimit waiters,
            ObjectProvider<PrefixWatches> watches,
            FillLeases fillLeases) {
        return meters -> {
            new StateMeters(meters, coordinationGroup)
                    .gauge("holdfast.caches", "Caches", CacheCatalogPrimitive.CACHES, CacheCatalogMachine::count);
            Gauge.builder("holdfast.cache.waiters", waiters, WaiterLimit::waiting)
                    .description("Cache reads that wait on this node")
                    .register(meters);
            Gauge.builder(
                            "holdfast.cache.views",
                            () -> watches.getObject().all().size())
                    .description("Prefixes that are watched on this node")
                    .register(meters);
            leases(meters, fillLeases, "granted", FillLeases.Count::granted);
            leases(meters, fillLeases, "pending", FillLeases.Count::pending);
            leases(meters, fillLeases, "void", FillLeases.Count::refused);
        };
    }

    private static void leases(
            MeterRegistry meters, FillLeases fillLeases, String kind, ToDoubleFunction<FillLeases.Count> count) {
        FunctionCounter.builder("holdfast.cache.fill.leases", fillLeases, all -> count.applyAsDouble(all.count()))
                .description("Requests for fill leases at this node as leader, by result")
                .tag("result", kind)
                .register(meters);
    }
}
