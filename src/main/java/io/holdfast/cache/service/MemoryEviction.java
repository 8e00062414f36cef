package io.holdfast.cache.service;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult.DisposableRows;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.StateMemory;
import io.holdfast.concurrent.PeriodicWork;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.stream.Stream;

/**
 * Shrinks the largest caches when the replicated state nears a node's memory limit, well before requests are rejected.
 * Each leader frees its data group's share of the excess.
 */
final class MemoryEviction {

    static final Duration ROUND = PeriodicWork.CACHE_MEMORY.period();

    /** The share of the memory limit above which entries are evicted. */
    static final int START_PERCENT = 65;

    /** The share that caches keep, because emptying them would cost all hits and free little. */
    static final int KEPT_PERCENT = 5;

    /** A measurement can be two rounds old, so a round frees only half of the excess that it sees. */
    private static final int DAMPING = 2;

    /** Recent tombstones keep fill leases valid, so a partition keeps one for this many entries. */
    private static final int ENTRIES_PER_TOMBSTONE = 10;

    private static final int ROWS_MIN = 100;

    /** The delay of a batch for each entry and each percent of excess. */
    private static final Duration DELAY = Duration.ofNanos(100_000);

    private static final int DELAY_PERCENT_MAX = 15;

    private final CacheRouter cacheRouter;
    private final Eviction eviction;
    private final StateMemory memory;
    private final Counter evicted;
    private volatile long excessPercent;

    MemoryEviction(CacheRouter cacheRouter, Eviction eviction, StateMemory memory, MeterRegistry meters) {
        this.cacheRouter = cacheRouter;
        this.eviction = eviction;
        this.memory = memory;
        this.evicted = Counter.builder("holdfast.cache.memory.evictions")
                .description("Entries that this node has evicted as a leader for lack of memory")
                .register(meters);
    }

    /** Delays a batch while memory is short, because concurrent batches would outpace eviction. */
    void throttle(int entries) {
        if (excessPercent > 0) {
            try {
                Thread.sleep(DELAY.multipliedBy(entries * excessPercent));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new NoLeaderException("this node is stopping");
            }
        }
    }

    /** Runs one round, and returns the pause before the next. */
    Duration round() {
        long deadline = System.nanoTime() + ROUND.toNanos();
        relieve(deadline);
        return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    }

    private void relieve(long deadline) {
        var groups = cacheRouter.groups();
        var excess = groups.stream()
                .map(group -> memory.excessBytes(cacheRouter.group(group).name(), START_PERCENT))
                .toList();
        long percent = Math.max(1, memory.maxBytes() / 100);
        long worst = excess.stream().reduce(0L, Math::max);
        excessPercent = Math.min(worst / percent, DELAY_PERCENT_MAX);
        if (worst == 0) {
            return;
        }
        var sizes = groups.stream()
                .map(group -> partitions(group).mapToLong(DisposableRows::bytes).sum())
                .toList();
        long total = sizes.stream().reduce(0L, Long::sum);
        var unused = cacheRouter.each(groups, group -> {
            double wanted = Math.min(excess.get(group) / DAMPING, total - KEPT_PERCENT * percent);
            free(group, (long) (wanted * sizes.get(group) / Math.max(1, total)), deadline);
            return true;
        });
    }

    private Stream<DisposableRows> partitions(int group) {
        var local = cacheRouter.group(group).askLocal(new CacheQuery.ListDisposable());
        return local == null ? Stream.empty() : local.partitions().stream();
    }

    private void free(int group, long bytes, long deadline) {
        var withoutVictims = new HashSet<CacheName>();
        long left = bytes;
        while (left > 0
                && System.nanoTime() - deadline < 0
                && cacheRouter.group(group).leads()) {
            var largest = partitions(group)
                    .filter(rows -> rows.bytes() > 0 && !withoutVictims.contains(rows.cache()))
                    .max(Comparator.comparingLong(DisposableRows::bytes))
                    .orElse(null);
            if (largest == null) {
                return;
            }
            int count = Math.clamp(left / largest.rowBytes(), ROWS_MIN, CacheLimits.EVICTION_MAX);
            if (largest.tombstones() > largest.entries() / ENTRIES_PER_TOMBSTONE) {
                var unused = cacheRouter.propose(group, new CacheCommand.DropTombstones(largest.cache(), count));
                left -= Math.min(count, largest.tombstones()) * largest.rowBytes();
            } else {
                int entries = eviction.evictOnce(largest.cache(), group, count);
                evicted.increment(entries);
                if (entries == 0) {
                    withoutVictims.add(largest.cache());
                }
                left -= Math.max(0, entries - addedTombstones(group, largest)) * largest.rowBytes();
            }
        }
    }

    /** Evicting a recently written entry frees no memory until its tombstone is dropped. */
    private int addedTombstones(int group, DisposableRows before) {
        return partitions(group)
                .filter(rows -> rows.cache().equals(before.cache()))
                .mapToInt(rows -> rows.tombstones() - before.tombstones())
                .sum();
    }
}
