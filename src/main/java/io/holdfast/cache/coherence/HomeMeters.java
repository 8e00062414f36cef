package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.access.CountersByCache;
import io.holdfast.cache.protocol.MessageToNode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/** Metrics of this node as a home: invalidations by cache, leases and write latency. */
final class HomeMeters {

    private static final class Counts {
        private final LongAdder sent = new LongAdder();
        private final LongAdder acknowledged = new LongAdder();
        private final LongAdder answers = new LongAdder();
        private final LongAdder nanos = new LongAdder();
        private final LongAdder waits = new LongAdder();
    }

    private static final class Meters implements CountersByCache.Meters {

        private final Counter sentMeter;
        private final Counter acknowledgedMeter;
        private final Timer acknowledgement;
        private final Counter waitsMeter;

        private Meters(MeterRegistry registry, String cache) {
            this.sentMeter = invalidations(registry, cache, "sent");
            this.acknowledgedMeter = invalidations(registry, cache, "acknowledged");
            this.acknowledgement = Timer.builder("holdfast.cache.acknowledgement")
                    .tag("cache", cache)
                    .description("Time until nodes acknowledge that they have dropped copies")
                    .register(registry);
            this.waitsMeter = Counter.builder("holdfast.cache.lease.waits")
                    .tag("cache", cache)
                    .description("How often changes had to wait until a node's lease expired")
                    .register(registry);
        }

        @Override
        public List<Meter> all() {
            return List.of(sentMeter, acknowledgedMeter, acknowledgement, waitsMeter);
        }

        private static Counter invalidations(MeterRegistry registry, String cache, String event) {
            return Counter.builder("holdfast.cache.invalidations")
                    .tag("cache", cache)
                    .tag("event", event)
                    .description("Invalidations, and their acknowledgements")
                    .register(registry);
        }
    }

    private final CountersByCache<Counts, Meters> rows;
    private final Counter lapses;
    private final Timer waitForCopies;
    private final Timer waitForCommit;

    HomeMeters(MeterRegistry registry) {
        this.rows = new CountersByCache<>(registry, Counts::new, cache -> new Meters(registry, cache));
        this.lapses = Counter.builder("holdfast.cache.lease.lapses")
                .description("Leases of nodes that have expired")
                .register(registry);
        this.waitForCopies = waiting(registry, "copies");
        this.waitForCommit = waiting(registry, "commit");
    }

    private static Timer waiting(MeterRegistry registry, String phase) {
        return Timer.builder("holdfast.cache.write.wait")
                .tag("phase", phase)
                .description("Time that changes wait until copies are dropped, and then until they are committed")
                .register(registry);
    }

    void sent(MessageToNode order) {
        var cache = switch (order) {
            case MessageToNode.Invalidate one -> one.key().cache();
            case MessageToNode.InvalidateTags one -> one.cache();
            case MessageToNode.Downgrade _ -> null;
        };
        var row = cache == null ? null : rows.row(cache);
        if (row != null) {
            row.counts().sent.increment();
            row.meters().sentMeter.increment();
        }
    }

    /** Records that a node acknowledged a batch, and how long it took. */
    void acknowledged(CoherenceMessage.HomeBatch orders, long nanos) {
        var counts = new TreeMap<CacheName, Integer>();
        orders.lines().forEach(order -> counts.merge(order.key().cache(), 1, Integer::sum));
        orders.tags().forEach(order -> counts.merge(order.cache(), 1, Integer::sum));
        counts.forEach((cache, count) -> {
            var row = rows.row(cache);
            row.counts().acknowledged.add(count);
            row.meters().acknowledgedMeter.increment(count);
            row.counts().answers.increment();
            row.counts().nanos.add(nanos);
            row.meters().acknowledgement.record(nanos, TimeUnit.NANOSECONDS);
        });
    }

    void lapsed() {
        lapses.increment();
    }

    /** Changes of the cache had to wait until a node's lease expired. */
    void waited(CacheName cache) {
        var row = rows.row(cache);
        row.counts().waits.increment();
        row.meters().waitsMeter.increment();
    }

    void cleared(long nanos) {
        waitForCopies.record(nanos, TimeUnit.NANOSECONDS);
    }

    void committed(long nanos) {
        waitForCommit.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** The counters of the cache since this node started. */
    CoherenceInspector.InvalidationCounts of(CacheName cache) {
        var row = rows.counts(cache);

        long answers = row.answers.sum();
        double meanMillis = answers == 0 ? 0 : row.nanos.sum() / (1e6 * answers);
        return new CoherenceInspector.InvalidationCounts(
                row.sent.sum(), row.acknowledged.sum(), meanMillis, row.waits.sum());
    }

    void retain(Predicate<CacheName> exists) {
        rows.retain(exists);
    }
}
