package io.holdfast.cache.partition;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Summarizes the tag purges that no longer fit into memory, for entries that only the backing store has. It is a Bloom
 * filter in the key-value store whose slots hold the version of their latest purge. It never misses a purge. False
 * matches depend only on the purges since an entry was written, so the filter never has to be reset.
 */
final class PurgeSummary {

    private static final int SLOT_BITS = 20;
    private static final int SLOTS_PER_TAG = 3;

    private final PartitionStorage storage;

    PurgeSummary(PartitionStorage storage) {
        this.storage = storage;
    }

    /** Purges must be added in the order of their versions. */
    void add(String tag, long version) {
        slots(tag).forEach(slot -> storage.putPurge(slot, version));
    }

    /** Whether one of the tags may have been purged after this version. */
    boolean mayHaveEnded(long version, List<String> tags) {
        return tags.stream().anyMatch(tag -> slots(tag).allMatch(slot -> storage.purge(slot) > version));
    }

    private static IntStream slots(String tag) {
        long hash = hash(tag);
        return IntStream.range(0, SLOTS_PER_TAG).map(i -> (int) (hash >>> (i * SLOT_BITS)) & ((1 << SLOT_BITS) - 1));
    }

    /** Stored state depends on this function, so it must never change. */
    private static long hash(String tag) {
        long hash = tag.length();
        for (int i = 0; i < tag.length(); i++) {
            hash = (hash + tag.charAt(i)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return hash;
    }
}
