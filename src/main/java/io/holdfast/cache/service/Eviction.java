package io.holdfast.cache.service;

import io.holdfast.cache.CacheCommand.Evict;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.access.VictimSelection;
import io.holdfast.cluster.ClusterException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Evicts entries from caches that exceed their size limit. At most one eviction per partition runs in the background
 * on a node.
 */
@Component
public final class Eviction {

    private static final Logger LOG = LoggerFactory.getLogger(Eviction.class);

    /** Maximum number of eviction commands that one request waits for. */
    private static final int ROUNDS_MAX = 50;

    private record Place(CacheName cache, int group) {}

    private final CacheRouter cacheRouter;
    private final VictimSelection victimSelection;

    /** For each running eviction, whether another one has been requested since it started. */
    private final Map<Place, Boolean> running = new ConcurrentHashMap<>();

    Eviction(CacheRouter cacheRouter, VictimSelection victimSelection) {
        this.victimSelection = victimSelection;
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
            if (evictOnce(cache, group, 0) == 0) {
                return;
            }
        }
    }

    /** Sends one eviction command, and returns the number of evicted entries; see {@link VictimSelection#select}. */
    int evictOnce(CacheName cache, int group, int minimum) {
        var victims = victimSelection.select(cacheRouter.group(group), cache, minimum);
        if (victims.isEmpty()) {
            return 0;
        }
        var reply = cacheRouter.propose(group, new Evict(cache, victims));
        return reply.result() instanceof CacheResult.Evicted(int entries) ? entries : 0;
    }
}
