package io.holdfast.cache.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.BackingStore;
import io.holdfast.cache.access.DirectEntryAccess;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.cache.access.FillLeases;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.web.ReplicaDataGroups;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a node beyond the numbers of caches and refreshes that it remembers. */
class CacheThresholdsTest {

    private static final int REMEMBERED = 10_000;

    private final ReplicaDataGroups groups =
            new ReplicaDataGroups(1, List.of(CachePrimitive.CACHE), List.of(new FillLeases()));
    private final EntryRouter homes = new EntryRouter(groups);
    private final EntryAccess access = new DirectEntryAccess(homes);
    private final CacheRouter router =
            new CacheRouter(null, homes, access, null, BackingStore.NONE, () -> FeatureBound.CURRENT, null);

    @Test
    void partitionIsCheckedAgainAfterManyTemporaryCaches() {
        var cache = create("users");
        for (int i = 0; i < REMEMBERED; i++) {
            assertThat(router.hasPartition(cache, 0)).isTrue();
            router.drop(create("cache" + i).cache(), 1, 0);
        }
        assertThat(router.hasPartition(cache, 0)).isFalse();

        router.ensurePartition(cache, 0);

        assertThat(router.hasPartition(cache, 0)).isTrue();
    }

    @Test
    void refreshLeaseIsRequestedAgainAfterTooManyOthers() {
        var cache = create("users");
        var properties = new CacheProperties(Duration.ofMinutes(1), 1);
        var reader = new EntryReader("n1", router, access, properties, new WaiterLimit(properties));
        var refreshAtOnce = new ReadOptions(ReadConsistency.LINEARIZABLE, true, Duration.ZERO, 0, () -> true);
        var content = new EntryContent("text/plain", false, new Payload(new byte[1]));
        var entry = new CacheCommand.NewEntry(content, new Freshness(3_600_000, 0, 0), List.of());
        for (int i = 0; i <= REMEMBERED; i++) {
            var key = new CacheKey(cache.cache(), "key" + i);
            router.propose(0, new CacheCommand.Write(key, entry, CacheCommand.ANY_VERSION, null));
            assertThat(reader.read(cache, key, refreshAtOnce).lease()).isNotNull();
        }
        groups.group(0).forget();

        // The last key has displaced all others, but their leases are still valid.
        for (int i = REMEMBERED - 1; i <= REMEMBERED; i++) {
            var read = reader.read(cache, new CacheKey(cache.cache(), "key" + i), refreshAtOnce);
            assertThat(read.isHit()).isTrue();
            assertThat(read.lease()).isNull();
            assertThat(groups.group(0).submitted()).hasSize(1);
        }
    }

    private CacheDefinition create(String name) {
        var cache = new CacheDefinition(new CacheName(name), CacheSettings.DEFAULT, 1, 1, null);
        router.configure(cache, 0);
        router.ensurePartition(cache, 0);
        return cache;
    }
}
