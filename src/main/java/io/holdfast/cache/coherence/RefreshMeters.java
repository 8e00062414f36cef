package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.access.CountersByCache;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/** Metrics of this node's refresh requests by cache. */
final class RefreshMeters {

    private static final class Counts {
        private final LongAdder kept = new LongAdder();
        private final LongAdder vain = new LongAdder();
    }

    private static final class Meters implements CountersByCache.Meters {

        private final Counter keptMeter;
        private final Counter vainMeter;

        private Meters(MeterRegistry registry, String cache) {
            this.keptMeter = meter(registry, cache, "kept");
            this.vainMeter = meter(registry, cache, "vain");
        }

        @Override
        public List<Meter> all() {
            return List.of(keptMeter, vainMeter);
        }

        private static Counter meter(MeterRegistry registry, String cache, String result) {
            return Counter.builder("holdfast.cache.wishes")
                    .tag("cache", cache)
                    .tag("result", result)
                    .description("Requests for the new value of invalidated copies, by whether this node has kept it")
                    .register(registry);
        }
    }

    private final CountersByCache<Counts, Meters> rows;

    RefreshMeters(MeterRegistry registry) {
        this.rows = new CountersByCache<>(registry, Counts::new, cache -> new Meters(registry, cache));
    }

    /** A refresh request has ended. */
    void ended(CacheName cache, boolean isKept) {
        var row = rows.row(cache);
        (isKept ? row.counts().kept : row.counts().vain).increment();
        (isKept ? row.meters().keptMeter : row.meters().vainMeter).increment();
    }

    /** The counters of the cache since this node started. */
    CoherenceInspector.RefreshCounts of(CacheName cache) {
        var row = rows.counts(cache);
        return new CoherenceInspector.RefreshCounts(row.kept.sum(), row.vain.sum());
    }

    void retain(Predicate<CacheName> exists) {
        rows.retain(exists);
    }
}
