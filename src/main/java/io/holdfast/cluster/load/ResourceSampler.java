package io.holdfast.cluster.load;

import io.holdfast.cluster.load.NodeLoad.Resource;
import io.holdfast.core.ResourceCounter;
import io.holdfast.core.ResourceName;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Estimates the number of requests for each resource. The first requests of a period are counted exactly. Then the
 * sampling rate halves repeatedly, so that time and memory grow only with the logarithm of the load. A request that is
 * not sampled costs one random number. Thread-safe.
 */
public final class ResourceSampler implements ResourceCounter {

    private static final int SAMPLES_PER_RATE = 512;

    /** One in this many requests is sampled, and counts for all of them. */
    private volatile long weight = 1;

    private int samples;
    private Map<Resource, Long> counts = new HashMap<>();

    @Override
    public void count(Kind kind, ResourceName<?> name, String key) {
        long current = weight;
        if (ThreadLocalRandom.current().nextLong(current) == 0) {
            add(new Resource(kind, name.value(), key), current);
        }
    }

    private synchronized void add(Resource resource, long requests) {
        counts.merge(resource, requests, Long::sum);
        weight = 1L << (++samples / SAMPLES_PER_RATE);
    }

    /** Returns the estimates and starts a new period. */
    synchronized Map<Resource, Long> drain() {
        var drained = counts;
        counts = new HashMap<>();
        samples = 0;
        weight = 1;
        return drained;
    }

    /** Returns the highest values of each kind, in descending order. */
    static <V extends Comparable<V>> Map<Resource, V> busiest(Map<Resource, V> values, int limit) {
        var order = Map.Entry.<Resource, V>comparingByValue()
                .reversed()
                .thenComparing(entry -> entry.getKey().name())
                .thenComparing(entry -> entry.getKey().key());
        var busiest = new LinkedHashMap<Resource, V>();
        for (var kind : Kind.values()) {
            values.entrySet().stream()
                    .filter(entry -> entry.getKey().kind() == kind)
                    .sorted(order)
                    .limit(limit)
                    .forEachOrdered(entry -> busiest.put(entry.getKey(), entry.getValue()));
        }
        return busiest;
    }
}
