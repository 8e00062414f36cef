package io.holdfast.cache.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.access.BackingStore;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.cache.catalog.CacheCatalogCommand;
import io.holdfast.cache.catalog.CacheCatalogPrimitive;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.web.LaggingNode;
import io.holdfast.web.ParallelCalls;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ReplicaDataGroups;
import java.util.List;
import org.junit.jupiter.api.Test;

class CacheRouterTest {

    private static final CacheName USERS = new CacheName("users");

    @Test
    void deletedCacheIsNotFoundOnALaggingNode() {
        var node = new LaggingNode(List.of(CacheCatalogPrimitive.CACHES));
        node.applyEverywhere(new Request(
                null,
                0,
                null,
                new CacheCatalogCommand.Define(USERS, CacheSettings.DEFAULT, CacheCatalogCommand.ANY_VERSION)));
        node.applyElsewhere(
                new Request(null, 0, null, new CacheCatalogCommand.Delete(USERS, CacheCatalogCommand.ANY_VERSION)));
        try (var parallelCalls = new ParallelCalls()) {
            var router = router(node, parallelCalls);

            assertThat(router.cache("users").cache()).isEqualTo(USERS);
            assertThatThrownBy(() -> router.existing("users")).isInstanceOf(ProblemException.class);
        }
    }

    @Test
    void oversizedEntryReportsTheCurrentLimitOnALaggingNode() {
        var node = new LaggingNode(List.of(CacheCatalogPrimitive.CACHES));
        node.applyEverywhere(define(1_000));
        node.applyElsewhere(define(2_000));
        var entry = new CacheCommand.NewEntry(
                new EntryContent("text/plain", false, new Payload(new byte[3_000])),
                CacheSettings.DEFAULT.windows(),
                List.of());

        try (var parallelCalls = new ParallelCalls()) {
            var router = router(node, parallelCalls);

            assertThatThrownBy(() -> router.requireToFit(router.cache("users"), "alice", entry))
                    .isInstanceOfSatisfying(
                            ProblemException.class,
                            e -> assertThat(e.problem().detail()).contains("only 2000 "));
        }
    }

    @Test
    void redisClusterIsRejectedOnlyForANewCache() {
        var node = new LaggingNode(List.of(CacheCatalogPrimitive.CACHES));
        node.applyEverywhere(define(1_000));
        var store = mock(BackingStore.class);
        when(store.isThere()).thenReturn(true);
        when(store.isCluster()).thenReturn(true);

        try (var parallelCalls = new ParallelCalls()) {
            var router = router(node, parallelCalls, store);

            router.requireStore(USERS);
            assertThatThrownBy(() -> router.requireStore(new CacheName("new")))
                    .isInstanceOfSatisfying(
                            ProblemException.class,
                            e -> assertThat(e.problem().detail()).startsWith("Redis Cluster cannot back new;"));
        }
    }

    private static Request define(long bytesMax) {
        var settings =
                new CacheSettings(bytesMax, CacheSettings.DEFAULT.windows(), 0, 60_000, CacheSettings.Backing.NONE);
        return new Request(
                null, 0, null, new CacheCatalogCommand.Define(USERS, settings, CacheCatalogCommand.ANY_VERSION));
    }

    private static CacheRouter router(LaggingNode node, ParallelCalls parallelCalls) {
        return router(node, parallelCalls, BackingStore.NONE);
    }

    private static CacheRouter router(LaggingNode node, ParallelCalls parallelCalls, BackingStore store) {
        var groups = new ReplicaDataGroups(1, List.of(CachePrimitive.CACHE));
        return new CacheRouter(
                node.group(),
                new EntryRouter(groups),
                mock(EntryAccess.class),
                parallelCalls,
                store,
                () -> FeatureBound.CURRENT,
                new CounterCleanup(List.of()));
    }
}
