package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage for a node's copies. It may evict any of them at any time, and then reports that to {@link
 * CacheAgent#evicted}.
 *
 * @param <V> the kind of value that is cached
 */
public interface CopyStore<V> {

    @Nullable
    CachedCopy<V> get(CacheKey key);

    Iterable<CachedCopy<V>> all();

    void put(CacheKey key, CachedCopy<V> cachedCopy);

    /** Removes and returns the copy; null if there is none. */
    @Nullable
    CachedCopy<V> remove(CacheKey key);

    /**
     * Removes all copies that carry one of the tags.
     *
     * @param tags if empty, all copies of the cache are removed
     */
    void removeTagged(CacheName cache, List<String> tags);

    void clear();
}
