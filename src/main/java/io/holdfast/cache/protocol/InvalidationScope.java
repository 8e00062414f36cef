package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The copies that a change invalidates.
 *
 * @param keys the changed entries, without duplicates
 * @param sweeps changes that do not name their entries
 * @param writer the node that requests the change and wants to keep the new value; null if it did not say so
 */
public record InvalidationScope(
        List<CacheKey> keys, List<Sweep> sweeps, @Nullable Writer writer) {

    public InvalidationScope {
        keys = List.copyOf(keys);
        sweeps = List.copyOf(sweeps);
    }

    /**
     * The entries of a cache that have one of the tags.
     *
     * @param tags if empty, every entry of the cache is in scope
     * @param deletesCache whether the cache itself is deleted; only without tags
     */
    public record Sweep(CacheName cache, List<String> tags, boolean deletesCache) {

        public Sweep {
            tags = List.copyOf(tags);
        }
    }

    /**
     * The writing node, and the copies that it has already dropped for the write.
     *
     * @param incarnation the incarnation of its lease
     */
    public record Writer(String node, long incarnation, List<Dropped> dropped) {

        public Writer {
            dropped = List.copyOf(dropped);
        }
    }

    /** A copy that the node has dropped. Earlier grants of the same home for this entry are invalid too. */
    public record Dropped(CacheKey key, long term, long grant) {}
}
