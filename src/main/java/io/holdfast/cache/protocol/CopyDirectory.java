package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The home's directory: which node may have a copy of which entry. Entries that are not listed may be held by any node
 * whose lease is older than this home.
 */
final class CopyDirectory {

    /** Placeholder grant for a node that has a lease and so may have a copy, although none is recorded. */
    static final long UNKNOWN = Long.MAX_VALUE;

    private static final long NONE = 0;

    /** This many reads without a change end a suspension of grants. */
    private static final int READS_TO_RESUME = 8;

    /** The directory entry of one cache entry. */
    static final class Entry {
        final CacheKey key;
        final List<Change> changes = new ArrayList<>(1);
        private long[] grants = {};
        /** The refresh requests, by node index, of nodes that have dropped a copy since invalidation began. */
        private @Nullable Map<Integer, MessageToHome.RefreshRequest> refreshRequests;

        /** A bit set with one bit per node with an unacknowledged invalidation. */
        long awaited;

        long round;
        long sentMillis;
        /** When the round of invalidations began; {@code sentMillis} is when its invalidations were last sent. */
        long calledMillis;
        /** The index of the node that had the only copy when it was granted; -1 if there is none. */
        int alone = -1;

        /** Consecutive rounds in which no invalidated copy had paid off. */
        int uselessRounds;

        boolean sawUnused;
        boolean sawUsed;
        long pausedUntilMillis = Long.MIN_VALUE;

        /** The reads at the home since the last change began. */
        int unchangedReads;

        Entry(CacheKey key) {
            this.key = key;
        }

        boolean isIdle() {
            return changes.isEmpty();
        }

        long grant(int index) {
            return index < grants.length ? grants[index] : NONE;
        }

        boolean isHeldBy(int index) {
            return grant(index) != NONE;
        }

        void grant(int index, long number) {
            if (index >= grants.length) {
                var more = new long[index + 1];
                System.arraycopy(grants, 0, more, 0, grants.length);
                grants = more;
            }
            grants[index] = number;
        }

        void release(int index) {
            if (index < grants.length) {
                grants[index] = NONE;
            }
            if (alone == index) {
                alone = -1;
            }
            if (refreshRequests != null) {
                refreshRequests.remove(index);
            }
        }

        void addRefreshRequest(int index, MessageToHome.RefreshRequest refreshRequest) {
            if (refreshRequests == null) {
                refreshRequests = new TreeMap<>();
            }
            refreshRequests.put(index, refreshRequest);
        }

        boolean hasRefreshRequests() {
            return refreshRequests != null && !refreshRequests.isEmpty();
        }

        /** Removes and returns the refresh requests, by index. */
        Map<Integer, MessageToHome.RefreshRequest> takeRefreshRequests() {
            var taken = refreshRequests;
            refreshRequests = null;
            return taken == null ? new TreeMap<>() : taken;
        }

        /**
         * Decides after a round whether sharing the entry was worthwhile. If its copies did not pay off for too many
         * rounds, no copies are granted for a while.
         */
        void endRound(HomeSettings settings, long nowMillis) {
            if (sawUsed) {
                uselessRounds = 0;
            } else if (sawUnused && ++uselessRounds >= settings.uselessMax()) {
                uselessRounds = settings.uselessMax() - 1;
                pausedUntilMillis = nowMillis + settings.pauseMillis();
            }
        }

        /** Counts a read at the home, and resumes grants if the entry has become read-mostly. */
        void countRead() {
            if (isIdle() && ++unchangedReads == READS_TO_RESUME) {
                pausedUntilMillis = Long.MIN_VALUE;
            }
        }

        /** A bit set with one bit per node that may have a copy. */
        long holders() {
            long holders = 0;
            for (int index = 0; index < grants.length; index++) {
                if (grants[index] != NONE) {
                    holders |= 1L << index;
                }
            }
            return holders;
        }
    }

    /** A change that waits for copies to be dropped, or is on its way into the log. */
    static final class Change {
        final long number;
        final InvalidationScope invalidationScope;
        final List<Entry> entries;
        /** The number of invalidations that it still waits for: entries with copies, and bulk invalidations. */
        int waits;

        /** The latest change number at the time this change's outcome became unknown; otherwise 0. */
        long lostAt;

        boolean isRecall;
        boolean isProposed;

        Change(long number, InvalidationScope invalidationScope, List<Entry> entries) {
            this.number = number;
            this.invalidationScope = invalidationScope;
            this.entries = entries;
        }
    }

    private final Map<CacheKey, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    /** A bit set with one bit per node whose lease is older than this home, so that its copies are not known. */
    private long inherited;

    void inherit(int index) {
        inherited |= 1L << index;
    }

    /** A bit set with one bit per node that may have a copy of entries that are not listed. */
    long inherited() {
        return inherited;
    }

    int size() {
        return entries.size();
    }

    @Nullable
    Entry find(CacheKey key) {
        return entries.get(key);
    }

    /** Returns the directory entry, creating it if necessary, and marks it as most recently used. */
    Entry of(CacheKey key) {
        var known = entries.get(key);
        if (known != null) {
            return known;
        }
        var entry = new Entry(key);
        for (long rest = inherited; rest != 0; rest &= rest - 1) {
            entry.grant(Long.numberOfTrailingZeros(rest), UNKNOWN);
        }
        entries.put(key, entry);
        return entry;
    }

    void forget(Entry entry) {
        entries.remove(entry.key);
    }

    /** Removes the entries of a cache of which no node has a copy, except those with changes in flight. */
    void forget(CacheName cache) {
        entries.values().removeIf(entry -> {
            boolean isForgotten = entry.key.cache().equals(cache) && entry.isIdle();
            if (isForgotten) {
                entry.grants = new long[0]; // ends the resending of its downgrades
            }
            return isForgotten;
        });
    }

    /** The node has no copies any more. Visits each entry that was waiting for its acknowledgement. */
    void released(int index, Consumer<Entry> wasAwaited) {
        long bit = 1L << index;
        inherited &= ~bit;
        for (var entry : List.copyOf(entries.values())) {
            entry.release(index);
            if ((entry.awaited & bit) != 0) {
                wasAwaited.accept(entry);
            }
        }
    }

    /** Returns the least recently used entry that matches; null if none of the first 16 does. */
    @Nullable
    Entry leastRecentlyUsed(Predicate<Entry> wanted) {
        int checked = 0;
        for (var entry : entries.values()) {
            if (wanted.test(entry)) {
                return entry;
            }
            if (++checked == 16) {
                return null;
            }
        }
        return null;
    }
}
