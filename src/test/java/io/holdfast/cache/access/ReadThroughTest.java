package io.holdfast.cache.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.core.Request;
import io.holdfast.web.ReplicaDataGroups;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadThroughTest {

    private static final CacheName USERS = new CacheName("users");

    private int lookups;

    private final BackingStore emptyStore = new BackingStore() {
        @Override
        public boolean isThere() {
            return true;
        }

        @Override
        public Stored read(Location location, CacheKey key) {
            lookups++;
            return null;
        }
    };

    private final LookupLeases leases = new LookupLeases();
    private final ReplicaDataGroups groups = new ReplicaDataGroups(1, List.of(CachePrimitive.CACHE), List.of(leases));
    private final EntryRouter router = new EntryRouter(groups);
    private final ReadThrough access = new ReadThrough(new DirectEntryAccess(router), router, emptyStore);

    @BeforeEach
    void configure() {
        var settings = new CacheSettings(1_000, Freshness.NEVER_EXPIRES, 0, 60_000, CacheSettings.Backing.REDIS);
        access.change(0, new Request(null, 0, null, new CacheCommand.Configure(USERS, 1, 1, settings, 1_000)));
    }

    @Test
    void missesAreDiscardedWithTheirCache() {
        read(0);
        List.of(leases, access).forEach(table -> table.retain(USERS::equals));
        read(0);
        assertThat(lookups).isOne();

        List.of(leases, access).forEach(table -> table.retain(_ -> false));
        read(0);

        assertThat(lookups).isEqualTo(2);
    }

    /** Both the reading node and the leader remember a miss, so both must have dropped it. */
    @Test
    void missIsLookedUpAgainAfterTooManyOthers() {
        for (int i = 0; i < LookupLeases.KEYS_MAX; i++) {
            read(i);
            groups.group(0).forget();
        }
        read(0);
        assertThat(lookups).isEqualTo(LookupLeases.KEYS_MAX);

        read(LookupLeases.KEYS_MAX);

        assertThat(read(0).state()).isEqualTo(ReadResult.State.MISSING);
        assertThat(lookups).isEqualTo(LookupLeases.KEYS_MAX + 2);
    }

    private ReadResult read(int key) {
        return access.read(new CacheKey(USERS, "key" + key), ReadConsistency.LINEARIZABLE);
    }
}
