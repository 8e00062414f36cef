package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.core.FeatureBound;

/**
 * Applies purges, clears, evictions and timer steps: everything that ends entries of one partition other than deletes.
 */
final class RemovalCommands {

    private final CachePartition partition;
    private final CacheStepContext step;

    RemovalCommands(CachePartition partition, CacheStepContext step) {
        this.partition = partition;
        this.step = step;
    }

    CacheResult purge(CacheCommand.Purge command, int level) {
        if (!partition.sweep.hasRoom(command.tags().size(), command.summarizes())) {
            return new Refused(Reason.PURGES_MAX, 0);
        }
        var mark = new TagPurges.Mark(step.sequence(), step.millis());
        for (var tag : command.tags()) {
            partition.tagPurges.purge(tag, mark, command.soft(), partition.sweep.swept);
        }
        partition.sweep.lastPurge = step.sequence();
        partition.counters.purges++;
        if (level >= FeatureBound.UNUSED_TAGS && command.tags().stream().noneMatch(partition::hasTag)) {
            partition.sweep.skip();
        } else {
            partition.sweep.begin(step);
        }
        step.emit(new CacheEvent.Purged(partition.cache, command.tags(), command.soft(), step.sequence()));
        return new CacheResult.Purged(step.sequence());
    }

    CacheResult clear() {
        partition.clearFloor = step.sequence();
        partition.store = partition.store.anew(step.sequence());
        partition.counters.clears++;
        partition.sweep.begin(step);
        step.emit(new CacheEvent.Cleared(partition.cache, step.sequence()));
        return new CacheResult.Purged(step.sequence());
    }

    /** Evicts the entries that have not changed. Entries that are waiting to be written back stay. */
    CacheResult evict(CacheCommand.Evict command) {
        if (!partition.settings.evicts()) {
            return new CacheResult.Evicted(0);
        }
        int evicted = 0;
        var entryExpiry = new EntryExpiry(partition);
        for (var victim : command.victims()) {
            var row = partition.current(victim.key(), step);
            if (row == null || row.isGone() || row.version != victim.version() || partition.isUnwritten(row)) {
                continue;
            }
            evicted++;
            partition.evictionOrder.rememberVictim(row);
            partition.counters.evictedBytes += row.bytes();
            entryExpiry.end(row, step, row.changed, EntryExpiry.changedMillis(row, step), false);
        }
        partition.counters.evicted += evicted;
        if (evicted > 0) {
            step.emit(new CacheEvent.Evicted(partition.cache, evicted));
        }
        return new CacheResult.Evicted(evicted);
    }

    CacheResult dropTombstones(int count) {
        new EntryExpiry(partition).trimTombstones(Math.max(0, partition.tombstones.size() - count));
        return new CacheResult.Dropped();
    }

    /** Performs due work on at most this many rows: expires entries first, then removes purged and cleared ones. */
    void pass(int most) {
        long expired = partition.counters.expired;
        var entryExpiry = new EntryExpiry(partition);
        int left = most;
        while (left > 0 && !partition.byDue.isEmpty() && partition.byDue.first().due <= step.millis()) {
            entryExpiry.update(partition.byDue.first(), step);
            left--;
        }
        if (left > 0) {
            left -= partition.sweep.pass(step, left);
            partition.sweep.forget(step);
            partition.fullWriteBack.scan(left);
        }
        if (partition.counters.expired > expired) {
            step.emit(new CacheEvent.Expired(partition.cache, (int) (partition.counters.expired - expired)));
        }
    }
}
