package io.holdfast.cache.service;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.CountersByCache;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cluster.load.LoadSurvey;
import io.holdfast.core.ResourceCounter;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/** Counts the reads on this node by cache and result, and by key for the load report. */
@Component
public final class ReadCounters implements CountersByCache.Owner {

    /** The result of a read. */
    public enum Kind {
        /** Answered from this node's copy. */
        HIT_LOCAL,
        /** Answered by the home. */
        HIT_LEADER,
        /** A negative entry. */
        NEGATIVE,
        STALE,
        MISS,
        /** The client waited until another one filled the entry. */
        FILL_WAIT;

        /** The result of a read without options. */
        public static Kind of(ReadResult readResult) {
            boolean isShown =
                    readResult.state() == ReadResult.State.PRESENT || readResult.state() == ReadResult.State.NEGATIVE;
            return isShown ? ofShown(readResult) : MISS;
        }

        public static Kind ofShown(ReadResult readResult) {
            if (readResult.state() == ReadResult.State.NEGATIVE) {
                return NEGATIVE;
            }
            if (readResult.isStale()) {
                return STALE;
            }
            return readResult.source() == ReadResult.Source.LOCAL ? HIT_LOCAL : HIT_LEADER;
        }
    }

    /** One meter for each kind. */
    private record Meters(List<Counter> all) implements CountersByCache.Meters {}

    private final ResourceCounter keys;
    private final CountersByCache<List<LongAdder>, Meters> rows;

    ReadCounters(MeterRegistry registry, LoadSurvey load) {
        this.keys = load.counter();
        this.rows = new CountersByCache<>(
                registry,
                () -> Stream.of(Kind.values()).map(_ -> new LongAdder()).toList(),
                name -> register(registry, name));
    }

    public void count(CacheKey key, Kind kind) {
        keys.count(ResourceCounter.Kind.READ_KEY, key.cache(), key.key());
        var row = rows.row(key.cache());
        row.counts().get(kind.ordinal()).increment();
        row.meters().all().get(kind.ordinal()).increment();
    }

    private static Meters register(MeterRegistry registry, String name) {
        return new Meters(Stream.of(Kind.values())
                .map(kind -> Counter.builder("holdfast.cache.gets")
                        .description("Reads of entries on this node")
                        .tag("cache", name)
                        .tag("result", kind.name().toLowerCase(Locale.ROOT))
                        .register(registry))
                .toList());
    }

    /** The counters of the cache since this node started. */
    public Map<Kind, Long> of(CacheName cache) {
        var row = rows.counts(cache);
        var counts = new EnumMap<Kind, Long>(Kind.class);
        for (var kind : Kind.values()) {
            counts.put(kind, row.get(kind.ordinal()).sum());
        }
        return counts;
    }

    @Override
    public void retain(Predicate<CacheName> exists) {
        rows.retain(exists);
    }
}
