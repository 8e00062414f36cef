package io.holdfast.client;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Decides for which entries of one cache the client requests copies. Coherence does not depend on the decision.
 *
 * <p>Each entry has a balance, counted in plain reads: a hit adds one, and an invalidation subtracts the cost of a copy.
 * Without a copy, versions provide the same information: reading a version again would have been a hit, and a new version
 * would have been an invalidation. The cache has a balance too, because most entries are read too rarely to be judged
 * individually.
 */
final class CopyAdmission {

    /** The number of hits per copy that are counted. Further hits take no lock. */
    static final int HITS_MAX = 16;

    static final int ENTRIES_MAX = 1_024;

    /** A copy costs a batch request instead of a plain one, a poll, and a delayed acknowledgement between nodes. */
    private static final int COPY_COST = 3;

    /** An entry with this balance or less gets no copy. */
    private static final int ENTRY_SUSPENDED = -8 * COPY_COST;

    /** An entry with this balance or more gets a copy, regardless of the cache's balance. */
    private static final int ENTRY_PROFITABLE = COPY_COST + 1;

    private static final int ENTRY_MIN = ENTRY_SUSPENDED - 2 * COPY_COST;
    private static final int CACHE_MAX = 32 * COPY_COST;

    /** After this many reads without a change, the cache's balance is reset: a long scan repeats no tracked entry. */
    private static final int UNCHANGED_READS_MAX = 256;

    private static final long UNKNOWN_VERSION = -1;

    private static final class Entry {
        int balance;
        long version = UNKNOWN_VERSION;
    }

    /** The most recently used entries, by key. */
    private final Map<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    private int cacheBalance = CACHE_MAX;
    private int unchangedReads;

    /** Returns whether the next read of the entry should request a copy. */
    synchronized boolean admits(String key) {
        int balance = entry(key).balance;
        return cacheBalance > 0 ? balance > ENTRY_SUSPENDED : balance >= ENTRY_PROFITABLE;
    }

    /**
     * Records a read that a node has answered.
     *
     * @param version 0 if the entry has no value
     */
    synchronized void recordRead(String key, long version) {
        if (++unchangedReads == UNCHANGED_READS_MAX) {
            cacheBalance = CACHE_MAX;
        }
        var entry = entry(key);
        if (entry.version != UNKNOWN_VERSION) {
            add(entry, entry.version == version ? 1 : -COPY_COST);
        }
        entry.version = version;
    }

    synchronized void recordHit(String key) {
        add(entry(key), 1);
    }

    synchronized void recordInvalidation(String key) {
        var entry = entry(key);
        add(entry, -COPY_COST);
        entry.version = UNKNOWN_VERSION;
    }

    /** Suspended entries do not affect the cache's balance, so that a few counters do not suspend all other entries. */
    private void add(Entry entry, int amount) {
        if (entry.balance > ENTRY_SUSPENDED) {
            cacheBalance = Math.max(-CACHE_MAX, Math.min(CACHE_MAX, cacheBalance + amount));
            if (amount < 0) {
                unchangedReads = 0;
            }
        }
        entry.balance = Math.max(ENTRY_MIN, Math.min(HITS_MAX, entry.balance + amount));
    }

    private Entry entry(String key) {
        var entry = entries.computeIfAbsent(key, unused -> new Entry());
        if (entries.size() > ENTRIES_MAX) {
            entries.remove(entries.keySet().iterator().next());
        }
        return entry;
    }
}
