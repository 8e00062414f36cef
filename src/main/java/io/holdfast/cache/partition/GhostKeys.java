package io.holdfast.cache.partition;

import java.util.Arrays;

/**
 * The hashes of recently evicted keys. A hash stays until another takes its slot, which on average takes as many
 * evictions as there are slots.
 */
final class GhostKeys {

    private static final int EMPTY = 0;

    private int[] slots = {EMPTY};

    /** @param capacity how many keys to remember; at least 1 */
    void add(String key, int capacity) {
        if (Math.abs(slots.length - capacity) > capacity / 4) {
            var before = slots;
            slots = new int[capacity];
            Arrays.stream(before).filter(hash -> hash != EMPTY).forEach(this::put);
        }
        put(hash(key));
    }

    private void put(int hash) {
        slots[slot(hash)] = hash;
    }

    /** Forgets the key, and returns whether it was remembered. */
    boolean remove(String key) {
        int hash = hash(key);
        if (slots[slot(hash)] != hash) {
            return false;
        }
        slots[slot(hash)] = EMPTY;
        return true;
    }

    private int slot(int hash) {
        return (int) ((Integer.toUnsignedLong(hash) * slots.length) >>> Integer.SIZE);
    }

    /** Fibonacci hashing spreads similar keys over the high bits. The lowest bit distinguishes a hash from EMPTY. */
    private static int hash(String key) {
        return (key.hashCode() * 0x9E3779B9) | 1;
    }
}
