package io.holdfast.cache.partition;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.partition.EntryRow.Kind;
import java.util.List;

/**
 * Applies purges, clears and lifetimes to entries. Used by commands, by the sweep and by timer steps, whichever reaches
 * an entry first.
 */
final class EntryExpiry {

    private final CachePartition partition;

    EntryExpiry(CachePartition partition) {
        this.partition = partition;
    }

    /** Applies any purges, clears and expiry that have occurred since the row was last accessed. */
    void update(EntryRow row, CacheStepContext step) {
        if (!row.isGone()) {
            applyPurges(row, step);
        }
        while (partition.row(row.key) == row && row.due <= step.millis()) {
            pass(row, step);
        }
    }

    /** Applies the purges and clears since the row was written. */
    private void applyPurges(EntryRow row, CacheStepContext step) {
        if (row.version < partition.clearFloor) {
            partition.counters.swept++;
            // A clear is remembered forever, so neither fill leases nor the backing store need a tombstone.
            end(row, step, row.changed, 0, false);
            return;
        }
        var purge = partition.tagPurges.ending(row.version, row.tags);
        if (purge != null) {
            partition.counters.swept++;
            end(row, step, purge.version(), purge.millis());
            return;
        }
        long since = partition.tagPurges.staleSince(row.version, row.tags);
        if (since == EntryRow.NEVER) {
            return;
        }
        long changed = Math.max(row.changed, partition.tagPurges.last(row.tags));
        if (changed != row.changed || since < row.freshUntil) {
            partition.removeFromIndexes(row);
            row.changed = changed;
            row.freshUntil = Math.min(row.freshUntil, since);
            partition.save(row);
        }
    }

    /** The deadline of the row has passed. */
    private void pass(EntryRow row, CacheStepContext step) {
        if (row.isGone()) {
            forget(row);
        } else if (row.kind == Kind.PRESENT && row.isKeptLonger()) {
            partition.removeFromIndexes(row);
            row.kind = Kind.STALE_IF_ERROR;
            partition.save(row);
        } else {
            partition.counters.expired++;
            end(row, step, row.changed, changedMillis(row, step));
        }
    }

    /**
     * Returns the time of the row's last change. The time of a soft purge is not stored, so the current time is used,
     * which covers every fill lease that the purge could affect.
     */
    static long changedMillis(EntryRow row, CacheStepContext step) {
        return row.changed > row.version ? step.millis() : row.written;
    }

    /**
     * Ends an entry. It leaves a tombstone if needed: to invalidate fill leases from before its last change, or to
     * write the deletion back.
     *
     * @param changed the sequence of the last explicit change to the key
     * @param changedMillis the time of that change
     */
    void end(EntryRow row, CacheStepContext step, long changed, long changedMillis) {
        end(row, step, changed, changedMillis, partition.isBacked());
    }

    /** @param dirty whether the deletion has to be written to the backing store */
    void end(EntryRow row, CacheStepContext step, long changed, long changedMillis, boolean dirty) {
        partition.removeFromIndexes(row);
        if (!row.isGone()) {
            partition.evictionOrder.remove(row);
        }
        if (row.kind == Kind.PRESENT || row.kind == Kind.STALE_IF_ERROR) {
            partition.storage.removeContent(row.key);
        }
        putTombstone(row, step, changed, changedMillis, dirty);
    }

    /** Turns a row that is in no index into a tombstone. */
    void putTombstone(EntryRow row, CacheStepContext step, long changed, long changedMillis, boolean dirty) {
        row.kind = Kind.GONE;
        row.dirty = dirty;
        row.version = dirty ? step.sequence() : changed;
        row.changed = changed;
        // A dirty tombstone is retained until it is written back; its timestamp measures the write-back lag.
        row.written = dirty ? step.millis() : changedMillis;
        row.freshUntil = EntryRow.NEVER;
        row.freshness = Freshness.NEVER_EXPIRES;
        row.tags = List.of();
        row.size = 0;
        if (!dirty && row.nextDue() <= step.millis()) {
            partition.fillFloor = Math.max(partition.fillFloor, changed);
            partition.storage.removeHead(row.key);
            return;
        }
        partition.save(row);
        trimTombstones(CacheLimits.TOMBSTONES_MAX);
    }

    /** Removes the oldest clean tombstones until at most this many remain. */
    void trimTombstones(int kept) {
        while (partition.tombstones.size() > kept) {
            forget(partition.tombstones.first());
        }
    }

    private void forget(EntryRow tombstone) {
        partition.fillFloor = Math.max(partition.fillFloor, tombstone.changed);
        partition.forget(tombstone);
    }

    /** Deletes the key, and records the deletion even if the entry did not exist. */
    void delete(EntryRow row, CacheStepContext step) {
        boolean dirty = partition.isBacked();
        row.missing = false;
        if (partition.row(row.key) == row) {
            end(row, step, step.sequence(), step.millis(), dirty);
        } else {
            putTombstone(row, step, step.sequence(), step.millis(), dirty);
        }
    }
}
