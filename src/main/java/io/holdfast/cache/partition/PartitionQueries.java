package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheQueryResult.DirtyRow;
import io.holdfast.cache.CacheQueryResult.DirtyRows;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.KeyMark;
import io.holdfast.cache.CacheQueryResult.KeyPage;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.CacheQueryResult.PrefixEntries;
import io.holdfast.cache.CacheQueryResult.PrefixEntry;
import io.holdfast.cache.CacheQueryResult.Victims;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheSettings;
import io.holdfast.core.Text;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers queries about one partition without changing its replicated state. If a row has been purged but not updated
 * yet, the effect is only computed.
 */
final class PartitionQueries {

    private PartitionQueries() {}

    /** Looks up an entry, and counts the read for eviction. That count is not replicated. */
    static EntryLookup use(@Nullable CachePartition partition, String key, long now) {
        var row = partition == null ? null : partition.row(key);
        if (row != null) {
            row.addUses(1);
        }
        return entry(partition, key, false, now);
    }

    static EntryLookup entry(@Nullable CachePartition partition, String key, boolean acceptsExpired, long now) {
        if (partition == null) {
            return EntryLookup.NO_CACHE;
        }
        var row = partition.row(key);
        if (row == null || row.isGone() || isPurged(partition, row)) {
            return EntryLookup.missing(partition.mayBeInStore(row), lastChange(partition, row), partition.touched);
        }
        long freshUntil = freshUntil(partition, row);
        long dueMillis = dueMillis(row, freshUntil);
        var kind = dueMillis <= now ? Kind.DUE : kindOf(row);
        return new EntryLookup(
                kind,
                row.version,
                hasContent(row) && (acceptsExpired || kind != Kind.DUE) ? partition.storage.content(key) : null,
                row.freshness,
                row.tags,
                Math.max(0, now - row.written),
                remainingMillis(freshUntil, now),
                remainingMillis(dueMillis, now),
                partition.isUnwritten(row),
                false,
                Math.max(row.changed, partition.tagPurges.last(row.tags)),
                partition.touched);
    }

    /**
     * Returns the refusal of a change whose version condition certainly fails, even before the change is applied; else
     * null.
     */
    static @Nullable Refused refusal(CachePartition partition, CacheKey key, long ifVersion, long now) {
        var row = partition.row(key.key());
        if (ifVersion == CacheCommand.ANY_VERSION) {
            return null;
        }
        if (row == null || row.isGone() || isPurged(partition, row)) {
            // With a backing store, the outcome is uncertain: it depends on purges applied before the command.
            boolean isCertain = ifVersion != CacheCommand.NO_VERSION && !partition.isBacked();
            return isCertain ? new Refused(Reason.VERSION_DIFFERS, 0) : null;
        }
        boolean isDue = dueMillis(row, freshUntil(partition, row)) <= now;
        return isDue || WriteCommands.holds(row, ifVersion) ? null : new Refused(Reason.VERSION_DIFFERS, row.version);
    }

    /** A soft purge may end the freshness of an entry before its own lifetime does. */
    private static long freshUntil(CachePartition partition, EntryRow row) {
        return Math.min(row.freshUntil, partition.tagPurges.staleSince(row.version, row.tags));
    }

    /** The time at which the entry changes its kind or expires. */
    private static long dueMillis(EntryRow row, long freshUntil) {
        return freshUntil == row.freshUntil ? row.due : endOfStaleWindow(row, freshUntil);
    }

    private static long lastChange(CachePartition partition, @Nullable EntryRow row) {
        long floor = Math.max(partition.clearFloor, partition.fillFloor);
        return row == null ? floor : Math.max(floor, Math.max(row.changed, partition.tagPurges.last(row.tags)));
    }

    private static long endOfStaleWindow(EntryRow row, long freshUntil) {
        long window = row.kind == EntryRow.Kind.STALE_IF_ERROR
                ? Math.max(row.freshness.staleMillis(), row.freshness.errorMillis())
                : row.freshness.staleMillis();
        return EntryRow.later(freshUntil, window);
    }

    private static boolean hasContent(EntryRow row) {
        return row.kind == EntryRow.Kind.PRESENT || row.kind == EntryRow.Kind.STALE_IF_ERROR;
    }

    private static Kind kindOf(EntryRow row) {
        return switch (row.kind) {
            case PRESENT -> Kind.PRESENT;
            case STALE_IF_ERROR -> Kind.STALE_IF_ERROR;
            case NEGATIVE -> Kind.NEGATIVE;
            case GONE -> Kind.MISSING;
        };
    }

    private static long remainingMillis(long until, long now) {
        return until == EntryRow.NEVER ? CacheQueryResult.NEVER_EXPIRES : until - now;
    }

    /** Whether a clear or a hard purge of a tag has removed the entry, although its row has not been swept yet. */
    private static boolean isPurged(CachePartition partition, EntryRow row) {
        return row.version < partition.clearFloor || partition.tagPurges.ending(row.version, row.tags) != null;
    }

    static PartView part(@Nullable CachePartition partition, long now) {
        if (partition == null) {
            return PartView.MISSING;
        }
        return new PartView(
                true,
                partition.birth,
                partition.version,
                partition.kinds[EntryRow.Kind.PRESENT.ordinal()],
                partition.kinds[EntryRow.Kind.NEGATIVE.ordinal()],
                partition.kinds[EntryRow.Kind.STALE_IF_ERROR.ordinal()],
                partition.kinds[EntryRow.Kind.GONE.ordinal()],
                partition.bytes,
                partition.bytesMax,
                partition.dirty.size(),
                partition.dirtyBytes,
                partition.dirty.isEmpty() ? 0 : Math.max(0, now - partition.dirty.first().written),
                partition.tagPurges.size(),
                partition.sweep.isRunning(),
                partition.counters.view(),
                partition.isBacked() ? partition.store : null);
    }

    static CacheQueryResult.Selection selectVictims(@Nullable CachePartition partition, CacheQuery.SelectUnused query) {
        if (partition != null && partition.settings.eviction() == CacheSettings.EvictionOrder.USE) {
            var selection = partition.evictionOrder.select(query.uses(), query.lookahead(), query.minimum());
            // It is also empty if dirty rows fill the front of the queues.
            if (!selection.victims().isEmpty()) {
                return selection;
            }
        }
        return new CacheQueryResult.Selection(
                oldestVictims(partition, CacheLimits.EVICTION_MAX, query.minimum())
                        .victims(),
                List.of());
    }

    /**
     * Selects the least recently written entries until the rest fits the partition, and at least {@code minimum}.
     * Entries that have not been written back are skipped, because evicting them would lose them.
     */
    static Victims oldestVictims(@Nullable CachePartition partition, int limit, int minimum) {
        var victims = new ArrayList<CacheCommand.Victim>();
        long excessBytes = partition == null ? 0 : partition.bytes - partition.bytesMax;
        if (partition == null || !partition.settings.evicts()) {
            return new Victims(victims);
        }
        int scanned = 0;
        for (var row : partition.byVersion) {
            if ((excessBytes <= 0 && victims.size() >= minimum)
                    || victims.size() == limit
                    || scanned++ == CacheLimits.STEP_MAX) {
                break;
            }
            if (!partition.isUnwritten(row)) {
                victims.add(new CacheCommand.Victim(row.key, row.version));
                excessBytes -= row.bytes();
            }
        }
        return new Victims(victims);
    }

    /**
     * Returns entries that wait to be written back. A purged entry that no step has touched yet is left out; it becomes
     * dirty again when one does. During a full write-back, rows are returned only up to the point that it has reached,
     * because earlier rows may still be added after that. So the first row stays first until it is clean or changed,
     * and a later attempt to write it includes everything that an earlier one did.
     */
    static DirtyRows dirty(@Nullable CachePartition partition, CacheQuery.Dirty query, long now) {
        var rows = new ArrayList<DirtyRow>();
        if (partition == null) {
            return new DirtyRows(rows, 0);
        }
        var after = new EntryRow(query.key());
        after.version = query.version();
        long bytes = 0;
        int scanned = 0;
        for (var row : partition.dirty.tailSet(after, false)) {
            if (scanned++ == CacheLimits.STEP_MAX
                    || rows.size() == query.limit()
                    || !partition.fullWriteBack.hasPassed(row)
                    || bytes > CacheLimits.BATCH_BYTES_MAX - CacheLimits.VALUE_BYTES_MAX) {
                break;
            }
            if (row.isGone() || !isPurged(partition, row)) {
                bytes += row.weight();
                rows.add(dirty(partition, row, now));
            }
        }
        return new DirtyRows(rows, partition.touched);
    }

    private static DirtyRow dirty(CachePartition partition, EntryRow row, long now) {
        long until = row.freshUntil == EntryRow.NEVER
                ? EntryRow.NEVER
                : EntryRow.later(row.freshUntil, Math.max(row.freshness.staleMillis(), row.freshness.errorMillis()));
        return new DirtyRow(
                row.key,
                row.version,
                hasContent(row) ? partition.storage.content(row.key) : null,
                row.isGone(),
                row.freshness,
                row.tags,
                remainingMillis(until, now));
    }

    static KeyPage keys(@Nullable CachePartition partition, CacheQuery.Keys query, long now) {
        var keys = new ArrayList<KeyMark>();
        if (partition == null) {
            return new KeyPage(keys, null);
        }
        int scanned = 0;
        var last = query.after();
        var prefix = query.prefix() == null ? "" : query.prefix();
        var rest = prefix.compareTo(query.after()) > 0
                ? partition.entries.tailMap(prefix, true)
                : partition.entries.tailMap(query.after(), false);
        for (var row : rest.values()) {
            if (!row.key.startsWith(prefix)) {
                break;
            }
            if (keys.size() == query.limit() || scanned++ == CacheLimits.STEP_MAX) {
                return new KeyPage(keys, last);
            }
            last = row.key;
            if (!isPurged(partition, row) && (query.tag() == null || row.tags.contains(query.tag()))) {
                boolean stale = query.marksStale() && freshUntil(partition, row) <= now;
                keys.add(new KeyMark(row.key, row.version, kindOf(row), row.size, stale));
            }
        }
        return new KeyPage(keys, null);
    }

    static PrefixEntries prefix(@Nullable CachePartition partition, String prefix, long now) {
        if (partition == null) {
            return new PrefixEntries(0, List.of(), false, CacheQueryResult.NEVER_EXPIRES);
        }
        var entries = new ArrayList<PrefixEntry>();
        long bytes = 0;
        long due = EntryRow.NEVER;
        for (var row : partition.entries.tailMap(prefix, true).values()) {
            if (!row.key.startsWith(prefix)) {
                break;
            }
            if (row.kind == EntryRow.Kind.PRESENT && !isPurged(partition, row)) {
                long freshUntil = freshUntil(partition, row);
                due = Math.min(due, dueMillis(row, freshUntil));
                bytes += Text.bytesOf(row.key) + row.size;
                if (entries.size() == CacheLimits.VIEW_ENTRIES_MAX || bytes > CacheLimits.VIEW_BYTES_MAX) {
                    return new PrefixEntries(partition.birth, List.of(), true, remainingMillis(due, now));
                }
                entries.add(
                        new PrefixEntry(row.key, row.version, partition.storage.content(row.key), freshUntil <= now));
            }
        }
        return new PrefixEntries(partition.birth, entries, false, remainingMillis(due, now));
    }
}
