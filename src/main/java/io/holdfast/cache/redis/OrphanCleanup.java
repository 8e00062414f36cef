package io.holdfast.cache.redis;

import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.holdfast.cache.CacheQuery.OfPart;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes the data of deleted caches and past epochs from Redis. */
final class OrphanCleanup {

    private static final Logger LOG = LoggerFactory.getLogger(OrphanCleanup.class);

    private final CoordinationGroup coordinationGroup;
    private final RedisStore store;

    OrphanCleanup(CoordinationGroup coordinationGroup, RedisStore store) {
        this.coordinationGroup = coordinationGroup;
        this.store = store;
    }

    /**
     * Lists the key spaces first: a cache that is missing from the catalog after that is gone permanently, whichever
     * node leads.
     */
    void remove(RedisCacheKeys keys, DataGroup group) {
        for (var name : store.spaces(keys, group.name())) {
            var space = KeySpace.of(group.name(), name);
            if (space != null && isOver(space, group)) {
                LOG.info("cache store: removing orphaned data of {} in {}", name, group.name());
                store.discard(keys, space);
            }
        }
    }

    /** A deposed leader may see an outdated epoch, but never one that is too new. */
    private boolean isOver(KeySpace space, DataGroup group) {
        var cache = coordinationGroup.read(CACHES, (caches, _) -> caches.find(space.cache()));
        if (cache == null || cache.birth() > space.birth()) {
            return true;
        }
        var part = group.askLocal(new OfPart(space.cache()));
        var mark = part == null || part.birth() != space.birth() ? null : part.store();
        return mark != null && mark.epoch() > space.epoch();
    }
}
