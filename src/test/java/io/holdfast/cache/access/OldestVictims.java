package io.holdfast.cache.access;

import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cluster.DataGroup;
import java.util.List;

/** Selects the least recently written entries, for tests without the coherence protocol. */
public final class OldestVictims implements VictimSelection {

    @Override
    public List<Victim> select(DataGroup group, CacheName cache, int minimum) {
        return group.ask(new CacheQuery.SelectVictims(cache, CacheLimits.EVICTION_MAX, minimum))
                .victims();
    }
}
