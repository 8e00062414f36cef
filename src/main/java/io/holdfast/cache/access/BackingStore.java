package io.holdfast.cache.access;

import io.holdfast.cache.BackingStoreWatermark;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheKey;
import org.jspecify.annotations.Nullable;

/**
 * The port for looking up missing entries in the backing store of a cache. Changes are written to the store separately.
 */
public interface BackingStore {

    /**
     * Selects the data of a cache partition in the store.
     *
     * @param mark the watermark that the store must have reached; otherwise it has lost data, and nothing in it is
     *     valid
     */
    record Location(String group, long birth, BackingStoreWatermark mark) {}

    /**
     * An entry in the store.
     *
     * @param freshMillis remaining time for which it is fresh; negative if it is stale
     */
    record Stored(long version, NewEntry draft, long freshMillis) {}

    /** The store cannot tell whether it has an entry: it is unreachable, too slow, or has lost data. */
    final class Unreachable extends RuntimeException {

        private static final long serialVersionUID = 1;

        public Unreachable(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** Whether a store is configured. Without one, no cache can have a backing store. */
    boolean isThere();

    /** Whether the store is known to be a Redis Cluster, to which nothing can be written back. */
    default boolean isCluster() {
        return false;
    }

    /**
     * Reads an entry; null if the store does not have it.
     *
     * @throws Unreachable if the store cannot tell
     */
    @Nullable
    Stored read(Location location, CacheKey key);

    /** Used if no store is configured. */
    BackingStore NONE = new BackingStore() {

        @Override
        public boolean isThere() {
            return false;
        }

        @Override
        public @Nullable Stored read(Location location, CacheKey key) {
            throw new Unreachable("no store is configured on this node", null);
        }
    };
}
