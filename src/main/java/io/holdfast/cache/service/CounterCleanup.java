package io.holdfast.cache.service;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.CountersByCache;
import io.holdfast.cache.catalog.CacheDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.springframework.stereotype.Component;

/** Discards this node's counters of a cache that was deleted, even if its name is already in use again. */
@Component
final class CounterCleanup {
    private final List<CountersByCache.Owner> owners;

    /** The birth of the cache to which the counters of each name belong. */
    private final Map<CacheName, Long> births = new ConcurrentHashMap<>();

    CounterCleanup(List<CountersByCache.Owner> owners) {
        this.owners = owners;
    }

    /** Discards the counters of the cache's predecessor, before a request can read them or add to them. */
    void observe(CacheDefinition cache) {
        var known = births.get(cache.cache());
        if (known == null || known < cache.birth()) {
            births.merge(cache.cache(), cache.birth(), (before, now) -> {
                if (before < now) {
                    owners.forEach(owner -> owner.retain(name -> !name.equals(cache.cache())));
                }
                return Math.max(before, now);
            });
        }
    }

    /** Discards the counters of the caches that no longer exist. */
    void retain(Predicate<CacheName> exists) {
        var deleted = new HashMap<>(births);
        deleted.keySet().removeIf(exists);
        owners.forEach(owner -> owner.retain(exists));
        deleted.forEach(births::remove);
    }
}
