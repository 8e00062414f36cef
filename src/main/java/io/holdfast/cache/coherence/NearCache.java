package io.holdfast.cache.coherence;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.protocol.CachedCopy;
import io.holdfast.cache.protocol.CopyStore;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the copies of one data group's entries in Caffeine (W-TinyLFU), limited by their size in bytes. Thread-safe.
 */
final class NearCache implements CopyStore<CachedValue> {

    private final Cache<CacheKey, CachedCopy<CachedValue>> cachedCopies;

    /**
     * @param evicted receives copies that were evicted for lack of space, on a thread other than the one that needed
     *     the space
     */
    NearCache(long bytesMax, Executor threads, BiConsumer<CacheKey, CachedCopy<CachedValue>> evicted) {
        this.cachedCopies = Caffeine.newBuilder()
                .maximumWeight(bytesMax)
                .weigher((CacheKey key, CachedCopy<CachedValue> cachedCopy) ->
                        cachedCopy.value().weight() + 2 * key.key().length())
                .executor(threads)
                .removalListener(
                        (@Nullable CacheKey key, @Nullable CachedCopy<CachedValue> cachedCopy, RemovalCause cause) -> {
                            if (cause.wasEvicted() && key != null && cachedCopy != null) {
                                evicted.accept(key, cachedCopy);
                            }
                        })
                .build();
    }

    @Override
    public @Nullable CachedCopy<CachedValue> get(CacheKey key) {
        return cachedCopies.getIfPresent(key);
    }

    /** Returns the copy without counting that as an access. */
    @Nullable
    CachedCopy<CachedValue> peek(CacheKey key) {
        return cachedCopies.policy().getIfPresentQuietly(key);
    }

    /** See {@link CachedCopy#takeHits}; does not count as an access of the copy. */
    int takeHits(CacheKey key) {
        var cachedCopy = peek(key);
        return cachedCopy == null ? 0 : cachedCopy.takeHits();
    }

    @Override
    public void put(CacheKey key, CachedCopy<CachedValue> cachedCopy) {
        cachedCopies.put(key, cachedCopy);
    }

    @Override
    public @Nullable CachedCopy<CachedValue> remove(CacheKey key) {
        return cachedCopies.asMap().remove(key);
    }

    @Override
    public void removeTagged(CacheName cache, List<String> tags) {
        cachedCopies
                .asMap()
                .entrySet()
                .removeIf(entry ->
                        entry.getKey().cache().equals(cache) && (tags.isEmpty() || carries(entry.getValue(), tags)));
    }

    private static boolean carries(CachedCopy<CachedValue> cachedCopy, List<String> tags) {
        for (var tag : cachedCopy.value().lookup().tags()) {
            if (tags.contains(tag)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void clear() {
        cachedCopies.invalidateAll();
    }

    boolean isEmpty() {
        return cachedCopies.asMap().isEmpty();
    }

    @Override
    public Iterable<CachedCopy<CachedValue>> all() {
        return cachedCopies.asMap().values();
    }

    /** Visits the copies of one cache's entries. */
    void each(CacheName cache, Consumer<CachedCopy<CachedValue>> each) {
        cachedCopies.asMap().forEach((key, cachedCopy) -> {
            if (key.cache().equals(cache)) {
                each.accept(cachedCopy);
            }
        });
    }

    long bytes() {
        return cachedCopies
                .policy()
                .eviction()
                .map(bound -> bound.weightedSize().orElse(0))
                .orElse(0L);
    }
}
