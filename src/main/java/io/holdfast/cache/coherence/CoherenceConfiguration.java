package io.holdfast.cache.coherence;

import io.holdfast.cache.access.BackingStore;
import io.holdfast.cache.access.ClientLeases;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.access.CountersByCache;
import io.holdfast.cache.access.EntryRelay;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.cache.access.ReadThrough;
import io.holdfast.cache.access.VictimSelection;
import io.holdfast.cache.catalog.CacheCatalogPrimitive;
import io.holdfast.cache.protocol.CopyState;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.HeapConsumer;
import io.holdfast.cluster.LifecycleStep;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.cluster.NodeRegions;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.ProposalGates;
import io.holdfast.cluster.ShutdownPhases;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.core.Limit;
import io.holdfast.core.UsageSource;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Locale;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Wires the coherence protocol and its metrics. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(CoherenceProperties.class)
class CoherenceConfiguration {

    private static final Duration LEASE_RELEASE_TIMEOUT = Duration.ofSeconds(1);

    @Bean
    SuspendAwareClock suspendAwareClock(NodeRuntime runtime) {
        return SuspendAwareClock.of(runtime.clock());
    }

    @Bean
    CoherentGroups coherentGroups(
            CoordinationGroup coordinationGroup,
            DataGroups groups,
            NodeMessenger nodeMessenger,
            ProposalGates gates,
            FeatureLevel featureLevel,
            CopyPolicy copyPolicy,
            CoherenceProperties properties,
            SuspendAwareClock clock,
            NodeRuntime runtime,
            PeriodicScheduler scheduler,
            MeterRegistry registry) {
        var made = new CoherentGroups(new CoherentGroups.Dependencies(
                new EntryRouter(groups),
                nodeMessenger,
                gates,
                featureLevel,
                copyPolicy,
                properties.forHeap(runtime.heapBytes()),
                clock,
                runtime.heapBytes(),
                new HomeMeters(registry),
                new RefreshMeters(registry),
                coordinationGroup::respondsSlowly,
                scheduler));
        for (var state : new CopyState[] {CopyState.SHARED, CopyState.EXCLUSIVE, CopyState.MODIFIED}) {
            Gauge.builder(
                            "holdfast.cache.lines",
                            made,
                            all -> all.parts().stream()
                                    .mapToInt(part -> part.node().lines().getOrDefault(state, 0))
                                    .sum())
                    .tag("state", state.name().toLowerCase(Locale.ROOT))
                    .description("Copies of entries in this node's memory")
                    .register(registry);
        }
        Gauge.builder("holdfast.cache.near.bytes", made, CoherentGroups::nearBytes)
                .description("Memory that the copies in this node's near cache use")
                .baseUnit("bytes")
                .register(registry);
        Gauge.builder(
                        "holdfast.cache.directory",
                        made,
                        all -> all.parts().stream()
                                .mapToInt(part -> part.home().known())
                                .sum())
                .description("Entries in this node's directories, which record the nodes that have copies")
                .register(registry);
        return made;
    }

    @Bean
    UsageSource coherenceUsage(CoherentGroups groups, CoherenceProperties properties, NodeRuntime runtime) {
        long copyBytes = properties.forHeap(runtime.heapBytes()).copyBytes();
        return report -> {
            report.add(Limit.NEAR_CACHE, groups.nearBytes(), Math.max(1, copyBytes));
            report.add(Limit.CLIENT_LEASES, groups.clients().leaseCount(), ClientCopies.LEASES_MAX);
        };
    }

    @Bean
    HeapConsumer nearCacheMemory(CoherentGroups groups) {
        return groups::nearBytes;
    }

    @Bean
    CountersByCache.Owner coherenceCounters(CoherentGroups groups) {
        return groups::retainCounters;
    }

    @Bean
    ClientLeases clientLeases(CoherentGroups groups, MeterRegistry registry) {
        Gauge.builder("holdfast.cache.clients", groups.clients(), ClientCopies::leaseCount)
                .description("Clients that have a lease from this node")
                .register(registry);
        Gauge.builder("holdfast.cache.client.copies", groups.clients(), ClientCopies::copyCount)
                .description("Copies of entries that the clients of this node may have")
                .register(registry);
        FunctionCounter.builder("holdfast.cache.client.penalties", groups.clients(), ClientCopies::penalized)
                .description("Leases that this node stopped renewing because their client delayed a change")
                .register(registry);
        return new RoutedClientLeases(groups);
    }

    @Bean
    ReadThrough entryAccess(
            CoherentGroups groups,
            SuspendAwareClock clock,
            EntryRouter entryRouter,
            ObjectProvider<BackingStore> store) {
        return new ReadThrough(
                new CoherentEntryAccess(groups, clock), entryRouter, store.getIfAvailable(() -> BackingStore.NONE));
    }

    @Bean
    EntryRelay entryRelay(CoherentGroups groups, ReadThrough entryAccess) {
        return groups.relay(entryAccess);
    }

    @Bean
    CopyPolicy copyPolicy(CoordinationGroup coordinationGroup, NodeRegions regions) {
        return CopyPolicy.byRegion(coordinationGroup.node(), regions::regionOf, cache -> {
            try {
                return coordinationGroup.readLocal(CacheCatalogPrimitive.CACHES, (caches, _) -> caches.find(cache));
            } catch (ClusterException _) {
                return null;
            }
        });
    }

    @Bean
    VictimSelection victimSelection(CoherentGroups groups) {
        return groups::selectVictims;
    }

    @Bean
    CoherenceInspector coherenceInspector(CoherentGroups groups) {
        return new ClusterInspection(groups);
    }

    /**
     * Starts before this node's Raft server and stops after it: as long as the node leads groups, it has to invalidate
     * copies.
     */
    @Bean
    LifecycleStep coherenceLifecycle(CoherentGroups groups) {
        return new LifecycleStep(-1, groups::start, groups::close);
    }

    /** Releases this node's leases early in shutdown, while the groups still have leaders. */
    @Bean
    LifecycleStep leaseRelease(CoherentGroups groups) {
        return new LifecycleStep(ShutdownPhases.LEASES, () -> {}, () -> groups.giveUpLeases(LEASE_RELEASE_TIMEOUT));
    }
}
