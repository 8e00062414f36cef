package io.holdfast.cache.access;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A bean with a large table of soft state by entry, from which deleted caches are periodically removed. */
public interface EntryTable {

    /** Removes the entries of the caches that no longer exist. */
    void retain(Predicate<CacheName> exists);

    /** Implements {@link #retain(Predicate)} for the keys of a concurrent map, and tests each cache only once. */
    static void retain(Set<CacheKey> keys, Predicate<CacheName> exists) {
        var deleted = keys.stream()
                .map(CacheKey::cache)
                .distinct()
                .filter(exists.negate())
                .collect(Collectors.toSet());
        if (!deleted.isEmpty()) {
            keys.removeIf(key -> deleted.contains(key.cache()));
        }
    }
}
