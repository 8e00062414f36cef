package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the commands that synchronise one partition with its backing store. */
final class WriteBackState {

    private final CachePartition partition;
    private final CacheStepContext step;

    WriteBackState(CachePartition partition, CacheStepContext step) {
        this.partition = partition;
        this.step = step;
    }

    CacheResult attach(CacheCommand.AttachStore command) {
        boolean isCurrent =
                partition.birth == command.birth() && partition.store.life() == command.life() && partition.isBacked();
        if (isCurrent) {
            long epoch = partition.store.epoch();
            partition.store = partition.store.attached(step.sequence(), command.run(), command.found());
            if (partition.store.epoch() != epoch) {
                partition.fullWriteBack.begin(step);
                step.emit(new CacheEvent.StoreLost(partition.cache, partition.store.epoch()));
            }
        }
        return new CacheResult.StoreAttached(partition.store);
    }

    CacheResult clean(CacheCommand.Clean command) {
        if (partition.store.life() != command.life()) {
            return new CacheResult.Cleaned(0);
        }
        partition.store = partition.store.written(command.mark());
        var cleaned = new ArrayList<Victim>();
        for (var written : command.rows()) {
            var row = partition.row(written.key());
            if (row == null || !row.dirty || row.version != written.version()) {
                continue;
            }
            partition.removeFromIndexes(row);
            row.dirty = false;
            row.missing = row.isGone();
            partition.save(row);
            cleaned.add(written);
        }
        partition.counters.writtenBack += cleaned.size();
        if (!cleaned.isEmpty()) {
            step.emit(new CacheEvent.Cleaned(partition.cache, cleaned));
        }
        return new CacheResult.Cleaned(cleaned.size());
    }

    /** Temporarily records that the entry is also missing from the backing store. */
    CacheResult noteMissing(CacheCommand.NoteMissing command) {
        var key = command.key().key();
        var row = partition.current(key, step);
        boolean isThere = row != null && (!row.isGone() || row.dirty);
        if (isThere || !partition.isBacked() || partition.isVoid(row, command.lookup(), List.of())) {
            return new Refused(Reason.FILL_VOID, WriteCommands.versionOf(row));
        }
        var tombstone = row == null ? new EntryRow(key) : row;
        if (row != null) {
            partition.removeFromIndexes(row);
        }
        tombstone.missing = true;
        new EntryExpiry(partition)
                .putTombstone(tombstone, step, command.lookup().basis(), step.millis(), false);
        return new CacheResult.NotStored();
    }

    /**
     * Loads an entry that only the store had. It gets a new version, so that it is not among the first to be evicted.
     */
    CacheResult reload(CacheCommand.Reload command) {
        var key = command.key().key();
        var row = partition.current(key, step);
        if (isOutdated(row, command)) {
            partition.counters.fillsVoid++;
            return new Refused(Reason.FILL_VOID, WriteCommands.versionOf(row));
        }
        boolean hasEnded = hasEnded(command);
        if (!hasEnded
                && new PurgeSummary(partition.storage)
                        .mayHaveEnded(command.version(), command.draft().tags())) {
            partition.counters.presumedPurged++;
            hasEnded = true;
        }
        if (hasEnded) {
            // The deletion has to be written back, or the entry would be looked up in the store forever.
            new EntryExpiry(partition).delete(row == null ? new EntryRow(key) : row, step);
            return new CacheResult.Deleted(step.sequence(), false);
        }
        var writeCommands = new WriteCommands(partition, step);
        var full = writeCommands.overflow(row, command.draft());
        if (full != null) {
            partition.counters.refused++;
            return new Refused(full, 0);
        }
        put(writeCommands, row, command);
        return new CacheResult.Written(step.sequence(), true, partition.isCrowded());
    }

    /** Whether the key has changed since the lookup, or the store has lost data. */
    private boolean isOutdated(@Nullable EntryRow row, CacheCommand.Reload command) {
        boolean isThere = row != null && (!row.isGone() || row.dirty);
        return isThere
                || !partition.isBacked()
                || partition.store.epoch() != command.epoch()
                || partition.isVoid(row, command.lookup(), command.draft().tags());
    }

    /**
     * Whether the entry was purged. If older purge records have been discarded, they are assumed to have matched its
     * tags.
     */
    private boolean hasEnded(CacheCommand.Reload command) {
        var tags = command.draft().tags();
        return partition.tagPurges.ending(command.version(), tags) != null
                || (!tags.isEmpty() && command.version() < partition.purgeFloor);
    }

    private void put(WriteCommands writeCommands, @Nullable EntryRow old, CacheCommand.Reload command) {
        NewEntry newEntry = command.draft();
        var row = writeCommands.begin(command.key().key(), old, newEntry.content());
        long left = command.freshMillis();
        long freshUntil = left == CacheQueryResult.NEVER_EXPIRES ? EntryRow.NEVER : step.millis() + left;
        row.freshUntil = Math.min(freshUntil, partition.tagPurges.staleSince(command.version(), newEntry.tags()));
        row.freshness = newEntry.windows();
        row.tags = newEntry.tags();
        row.dirty = false;
        partition.counters.reloaded++;
        partition.save(row);
        new EntryExpiry(partition).update(row, step);
    }
}
