package io.holdfast.cache.access;

import io.holdfast.cache.CacheName;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * This node's counters and meters by cache. Only some caches have meters with their own tag; the others share one set.
 *
 * @param <C> the counters of one cache
 * @param <M> the meters of one tag
 */
public final class CountersByCache<C, M extends CountersByCache.Meters> {

    private static final int NAMED_MAX = 100;
    private static final String OTHERS = "(others)";

    /** The meters of one tag. */
    public interface Meters {
        List<? extends Meter> all();
    }

    /** A bean with counters by cache, which is periodically asked to {@linkplain CountersByCache#retain retain} them. */
    public interface Owner {
        void retain(Predicate<CacheName> exists);
    }

    /** @param isNamed whether the meters belong to this cache alone */
    public record Row<C, M>(C counts, M meters, boolean isNamed) {}

    private final Map<CacheName, Row<C, M>> rows = new ConcurrentHashMap<>();
    private final MeterRegistry registry;
    private final Supplier<C> newCounts;
    private final Function<String, M> register;
    private int named;

    /** @param register registers the meters of a tag, or returns the existing ones */
    public CountersByCache(MeterRegistry registry, Supplier<C> newCounts, Function<String, M> register) {
        this.registry = registry;
        this.newCounts = newCounts;
        this.register = register;
    }

    /** Returns the row of the cache, creating it if necessary. */
    public Row<C, M> row(CacheName cache) {
        var row = rows.get(cache);
        return row == null ? add(cache) : row;
    }

    private synchronized Row<C, M> add(CacheName cache) {
        return rows.computeIfAbsent(cache, _ -> withMeters(cache, newCounts.get()));
    }

    private Row<C, M> withMeters(CacheName cache, C counts) {
        boolean isNamed = named < NAMED_MAX && !cache.value().equals(OTHERS);
        named += isNamed ? 1 : 0;
        return new Row<>(counts, register.apply(isNamed ? cache.value() : OTHERS), isNamed);
    }

    /** Returns the counters of the cache, which are zero if it has no row. */
    public C counts(CacheName cache) {
        var row = rows.get(cache);
        return row == null ? newCounts.get() : row.counts();
    }

    /** Removes the counters and meters of deleted caches, and lets other caches have their own tags instead. */
    public void retain(Predicate<CacheName> exists) {
        remove(rows.keySet().stream().filter(exists.negate()).toList());
    }

    private synchronized void remove(List<CacheName> deleted) {
        for (var cache : deleted) {
            var row = rows.remove(cache);
            if (row != null && row.isNamed()) {
                row.meters().all().forEach(registry::remove);
                named--;
            }
        }
        rows.replaceAll((cache, row) -> row.isNamed() || named == NAMED_MAX ? row : withMeters(cache, row.counts()));
    }
}
