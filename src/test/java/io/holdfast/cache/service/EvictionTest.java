package io.holdfast.cache.service;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.SelectVictims;
import io.holdfast.cache.CacheQueryResult.Victims;
import io.holdfast.cache.access.OldestVictims;
import io.holdfast.cluster.DataGroup;
import java.util.List;
import org.junit.jupiter.api.Test;

class EvictionTest {

    @Test
    void aRequestThatArrivesWhileAnEvictionEndsIsNotLost() {
        var cache = new CacheName("pages");
        var select = new SelectVictims(cache, CacheLimits.EVICTION_MAX);
        var none = new Victims(List.of());
        var router = mock(CacheRouter.class);
        var group = mock(DataGroup.class);
        var eviction = new Eviction(router, new OldestVictims());
        when(router.group(0)).thenReturn(group);
        when(group.ask(select))
                .thenAnswer(_ -> {
                    eviction.begin(cache, 0);
                    return none;
                })
                .thenReturn(none);

        eviction.begin(cache, 0);

        verify(group, timeout(30_000).times(2)).ask(select);
    }
}
