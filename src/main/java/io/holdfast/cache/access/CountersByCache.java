package io.holdfast.cache.access;

import io.holdfast.cache.CacheName;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This node's counters by cache, since startup. Counters of deleted caches are kept, so the number of counted caches
 * is limited. A lower limit applies to caches with their own metric tag.
 *
 * @param <R> the counters of one cache
 */
public final class CountersByCache<R> {

    private static final int COUNTED_MAX = 10_000;
    private static final int NAMED_MAX = 100;
    private static final String OTHERS = "(others)";

    private final Map<CacheName, R> rows = new ConcurrentHashMap<>();
    private final Function<String, R> begin;

    /** @param begin creates the counters of a cache for the given metric tag, which several caches may share */
    public CountersByCache(Function<String, R> begin) {
        this.begin = begin;
    }

    /** Returns the counters of the cache, creating them if necessary; null if too many caches have counters already. */
    public @Nullable R row(CacheName cache) {
        var row = rows.get(cache);
        return row != null || rows.size() >= COUNTED_MAX
                ? row
                : rows.computeIfAbsent(cache, name -> begin.apply(name(name, rows.size())));
    }

    /**
     * The metric tag of a cache: its name, or a shared tag if too many caches have their own.
     *
     * @param named how many caches have a tag of their own already
     */
    private static String name(CacheName cache, int named) {
        return named < NAMED_MAX ? cache.value() : OTHERS;
    }

    /** Returns the counters of the cache; null if there are none. */
    public @Nullable R find(CacheName cache) {
        return rows.get(cache);
    }
}
