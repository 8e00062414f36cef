package io.holdfast.cache.service;

import io.holdfast.cache.CacheCommand.Evict;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.SelectVictims;
import io.holdfast.cache.CacheResult;
import io.holdfast.cluster.ClusterException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Evicts entries from caches that exceed their size limit, the least recently written first. At most one eviction per
 * partition runs in the background on a node.
 */
@Component
public final class Eviction {

    private static final Logger LOG = LoggerFactory.getLogger(Eviction.class);

    /** Maximum number of eviction commands that one request waits for. */
    private static final int ROUNDS_MAX = 50;

    private record Place(CacheName cache, int group) {}

    private final CacheRouter cacheRouter;

    /** For each running eviction, whether another one has been requested since it started. */
    private final Map<Place, Boolean> running = new ConcurrentHashMap<>();

    Eviction(CacheRouter cacheRouter) {
        this.cacheRouter = cacheRouter;
    }

    /** Evicts entries in the background. */
    public void begin(CacheName cache, int group) {
        var place = new Place(cache, group);
        if (running.put(place, true) == null) {
            Thread.ofVirtual().name("evicting").start(() -> evictWhileRequested(place));
        }
    }

    private void evictWhileRequested(Place place) {
        do {
            running.put(place, false);
            try {
                evict(place.cache(), place.group(), Integer.MAX_VALUE);
            } catch (ClusterException e) {
                LOG.debug("eviction failed cache={} group={}: {}", place.cache(), place.group(), e.getMessage());
            } catch (RuntimeException e) {
                LOG.warn("eviction failed cache={} group={}", place.cache(), place.group(), e);
            }
        } while (!running.remove(place, false));
    }

    /** Evicts entries before returning. */
    void evict(CacheName cache, int group) {
        evict(cache, group, ROUNDS_MAX);
    }

    private void evict(CacheName cache, int group, int rounds) {
        for (int round = 0; round < rounds; round++) {
            var crowd = cacheRouter.group(group).ask(new SelectVictims(cache, CacheLimits.EVICTION_MAX));
            if (crowd.victims().isEmpty()) {
                return;
            }
            var reply = cacheRouter.propose(group, new Evict(cache, crowd.victims()));
            if (!(reply.result() instanceof CacheResult.Evicted(int entries)) || entries == 0) {
                return;
            }
        }
    }
}
