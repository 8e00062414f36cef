package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.ItemResult;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.partition.EntryRow.Kind;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.core.Text;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies writes, deletes, increments and touches to one partition in one step. */
final class WriteCommands {

    private static final String NUMBER_TYPE = "text/plain";

    private final CachePartition partition;
    private final CacheStepContext step;

    /** The growth of the batch items that are accepted, but not written yet. */
    private long acceptedBytes;

    /** Whether a limit refuses only what adds to the limited quantity. */
    private final boolean judgesNetGrowth;

    /** Whether an atomic batch fits as a whole, so that the size of its items is not checked. */
    private boolean fitsAsAWhole;

    /** Whether an atomic batch as a whole adds nothing to the data that waits to be written back. */
    private boolean keepsBacklog;

    WriteCommands(CachePartition partition, CacheStepContext step) {
        this(partition, step, FeatureBound.FIRST);
    }

    WriteCommands(CachePartition partition, CacheStepContext step, int level) {
        this.judgesNetGrowth = level >= FeatureBound.ISOLATION;
        this.partition = partition;
        this.step = step;
    }

    CacheResult write(CacheCommand.Write command) {
        var row = partition.current(command.key().key(), step);
        var refused = refusal(command.key().key(), row, command.ifVersion(), command.draft());
        if (refused == null
                && command.fill() != null
                && partition.isVoid(row, command.fill(), command.draft().tags())) {
            partition.counters.fillsVoid++;
            refused = Reason.FILL_VOID;
        }
        if (refused != null) {
            return refuse(refused, row);
        }
        if (command.fill() != null) {
            partition.counters.fills++;
        }
        boolean created = !isShown(row);
        put(command.key().key(), row, command.draft());
        return new CacheResult.Written(step.sequence(), created, partition.isCrowded());
    }

    private Refused refuse(Reason reason, @Nullable EntryRow row) {
        partition.counters.refused++;
        return new Refused(reason, versionOf(row));
    }

    static long versionOf(@Nullable EntryRow row) {
        return row == null || row.isGone() ? 0 : row.version;
    }

    private static boolean isShown(@Nullable EntryRow row) {
        return row != null && row.kind == Kind.PRESENT;
    }

    static boolean holds(@Nullable EntryRow row, long ifVersion) {
        if (ifVersion == CacheCommand.ANY_VERSION) {
            return true;
        }
        if (ifVersion == CacheCommand.SOME_VERSION) {
            return isShown(row);
        }
        return ifVersion == CacheCommand.NO_VERSION ? !isShown(row) : ifVersion == versionOf(row);
    }

    private @Nullable Reason refusal(String key, @Nullable EntryRow row, long ifVersion, NewEntry newEntry) {
        if (isUndecided(row, ifVersion)) {
            return Reason.ELSEWHERE;
        }
        return holds(row, ifVersion) ? room(key, row, weight(newEntry.content())) : Reason.VERSION_DIFFERS;
    }

    /** Whether the condition depends on an entry's existence, which only the backing store can tell. */
    private boolean isUndecided(@Nullable EntryRow row, long ifVersion) {
        boolean matters = ifVersion == CacheCommand.SOME_VERSION || ifVersion == CacheCommand.NO_VERSION;
        return matters && partition.mayBeInStore(row);
    }

    /** Checks the size limits for replacing the row with an entry of this size. */
    private @Nullable Reason room(String key, @Nullable EntryRow row, long weight) {
        if (!partition.settings.evicts()) {
            long growth = growth(key, row, weight);
            return !fitsAsAWhole && growth > 0 && partition.bytes + acceptedBytes + growth > partition.bytesMax
                    ? Reason.SIZE_LIMIT
                    : null;
        }
        var full = overflow(row, weight);
        boolean replacesBacklog = keepsBacklog || (judgesNetGrowth && backlogGrowth(key, row, weight) <= 0);
        return full == null && !replacesBacklog && partition.isBacklogFull() ? Reason.BACKLOG : full;
    }

    /** Returns {@code FULL} if the cache has no room for the new entry in place of the row. */
    @Nullable
    Reason overflow(@Nullable EntryRow row, NewEntry newEntry) {
        return overflow(row, weight(newEntry.content()));
    }

    private @Nullable Reason overflow(@Nullable EntryRow row, long weight) {
        long more = weight - (row == null ? 0 : row.bytes());
        long most = partition.bytesMax + Math.max(partition.bytesMax / 4, CacheLimits.ROOM_BYTES_MIN);
        return !fitsAsAWhole && more > 0 && partition.bytes + more > most ? Reason.FULL : null;
    }

    private static long growth(String key, @Nullable EntryRow row, long weight) {
        return Text.bytesOf(key) + weight - (row == null ? 0 : row.bytes());
    }

    private static long weight(@Nullable EntryContent content) {
        return CacheLimits.ENTRY_OVERHEAD + (content == null ? 0 : content.size());
    }

    private void put(String key, @Nullable EntryRow old, NewEntry newEntry) {
        var row = begin(key, old, newEntry.content());
        restartLifetime(row, newEntry.windows());
        row.tags = newEntry.tags();
        partition.save(row);
    }

    private void restartLifetime(EntryRow row, Freshness windows) {
        row.freshness = windows;
        row.freshUntil =
                windows.freshMillis() == 0 ? EntryRow.NEVER : EntryRow.later(step.millis(), windows.freshMillis());
    }

    /** Gives the row its new content, and removes it from the indexes. Lifetimes and tags stay as they are. */
    EntryRow begin(String key, @Nullable EntryRow old, @Nullable EntryContent content) {
        var row = old == null ? new EntryRow(key) : old;
        if (old != null) {
            partition.removeFromIndexes(old);
        }
        boolean had = row.kind == Kind.PRESENT || row.kind == Kind.STALE_IF_ERROR;
        if (content != null) {
            advance(row, Kind.PRESENT, content.size());
            partition.storage.putContent(key, content);
        } else {
            advance(row, Kind.NEGATIVE, 0);
            if (had) {
                partition.storage.removeContent(key);
            }
        }
        return row;
    }

    /** Gives a row that is in no index its next version. */
    private void advance(EntryRow row, Kind kind, int size) {
        boolean isNew = row.isGone();
        int growth = size - row.size;
        row.kind = kind;
        row.version = step.sequence();
        row.changed = step.sequence();
        row.written = step.millis();
        row.size = size;
        if (isNew) {
            partition.evictionOrder.add(row);
        } else {
            partition.evictionOrder.overwritten(row, growth);
        }
        row.dirty = partition.isBacked();
        row.missing = false;
        partition.counters.written++;
        step.emit(new CacheEvent.Written(
                new CacheKey(partition.cache, row.key), row.version, kind == Kind.NEGATIVE ? -1 : size));
    }

    CacheResult delete(CacheCommand.Delete command) {
        var row = partition.current(command.key().key(), step);
        var refused = refusal(row, command.ifVersion());
        if (refused != null) {
            return refuse(refused, row);
        }
        return new CacheResult.Deleted(step.sequence(), remove(command.key().key(), row));
    }

    /** Deleting a missing entry still adds to the data that waits to be written back. */
    private @Nullable Reason refusal(@Nullable EntryRow row, long ifVersion) {
        if (isUndecided(row, ifVersion)) {
            return Reason.ELSEWHERE;
        }
        if (!holds(row, ifVersion)) {
            return Reason.VERSION_DIFFERS;
        }
        boolean adds = row == null || (row.isGone() && !row.dirty);
        return adds && partition.isBacklogFull() ? Reason.BACKLOG : null;
    }

    private boolean remove(String key, @Nullable EntryRow row) {
        boolean existed = isShown(row);
        new EntryExpiry(partition).delete(row == null ? new EntryRow(key) : row, step);
        partition.counters.deleted++;
        step.emit(new CacheEvent.Deleted(new CacheKey(partition.cache, key), step.sequence()));
        return existed;
    }

    CacheResult increment(CacheCommand.Increment command) {
        var key = command.key().key();
        var row = partition.current(key, step);
        if (command.ifVersion() <= 0 && partition.mayBeInStore(row)) {
            return refuse(Reason.ELSEWHERE, row);
        }
        if (!holds(row, command.ifVersion())) {
            return refuse(Reason.VERSION_DIFFERS, row);
        }
        var type = NUMBER_TYPE;
        long value = 0;
        if (isContinued(command, row)) {
            var content = partition.storage.content(key);
            var number = DecimalText.read(content);
            if (number == null) {
                return refuse(Reason.NOT_A_NUMBER, row);
            }
            type = content.type();
            value = number;
        }
        long sum = value + command.by();
        if (((value ^ sum) & (command.by() ^ sum)) < 0) {
            return refuse(Reason.OVERFLOW, row);
        }
        return count(
                command,
                row,
                new EntryContent(type, false, new Payload(Long.toString(sum).getBytes(StandardCharsets.UTF_8))),
                sum);
    }

    /** Whether the increment adds to the row, instead of starting a new entry at zero. */
    private boolean isContinued(CacheCommand.Increment command, @Nullable EntryRow row) {
        return row != null && isShown(row) && !(command.restartsStale() && row.freshUntil <= step.millis());
    }

    private CacheResult count(CacheCommand.Increment command, @Nullable EntryRow row, EntryContent content, long sum) {
        var reason = room(command.key().key(), row, weight(content));
        if (reason != null) {
            return refuse(reason, row);
        }
        boolean created = !isContinued(command, row);
        if (created) {
            put(command.key().key(), row, new NewEntry(content, command.windows(), command.newTags()));
        } else {
            partition.save(begin(command.key().key(), row, content));
        }
        return new CacheResult.Counted(step.sequence(), sum, created);
    }

    CacheResult touch(CacheCommand.Touch command) {
        var key = command.key().key();
        var row = partition.current(key, step);
        if (command.ifVersion() <= 0 && partition.mayBeInStore(row)) {
            return refuse(Reason.ELSEWHERE, row);
        }
        if (row == null || !isShown(row) || row.freshUntil <= step.millis() || !holds(row, command.ifVersion())) {
            return refuse(Reason.VERSION_DIFFERS, row);
        }
        var reason = room(key, row, CacheLimits.ENTRY_OVERHEAD + (long) row.size);
        if (reason != null) {
            return refuse(reason, row);
        }
        partition.removeFromIndexes(row);
        advance(row, Kind.PRESENT, row.size);
        restartLifetime(row, command.windows());
        partition.save(row);
        return new CacheResult.Written(step.sequence(), false, false);
    }

    CacheResult writeAll(CacheCommand.WriteAll command) {
        if (judgesNetGrowth && command.atomic()) {
            judgeAsAWhole(command.items());
        }
        var found = new ArrayList<ItemResult>(command.items().size());
        boolean refused = false;
        long weight = 0;
        for (var item : command.items()) {
            var row = partition.current(item.key(), step);
            long growth = growth(item.key(), row, weight(item.draft().content()));
            boolean counts = growth > 0 || !judgesNetGrowth;
            weight += counts ? weight(item.draft().content()) : 0;
            var reason = refusal(item.key(), row, item.ifVersion(), item.draft());
            if (reason == null && partition.settings.evicts()) {
                reason = counts ? overflow(null, weight) : null;
            } else if (reason == null) {
                acceptedBytes += growth;
            }
            refused |= reason != null;
            found.add(new ItemResult(reason == null ? step.sequence() : versionOf(row), !isShown(row), reason));
        }
        if (refused && command.atomic()) {
            partition.counters.refused++;
            return undone(found);
        }
        for (int i = 0; i < found.size(); i++) {
            var item = command.items().get(i);
            if (found.get(i).refused() == null) {
                put(item.key(), partition.row(item.key()), item.draft());
            }
        }
        return new CacheResult.Batched(found, true, partition.isCrowded());
    }

    private void judgeAsAWhole(List<CacheCommand.Item> items) {
        long growth = 0;
        long backlog = 0;
        for (var item : items) {
            var row = partition.current(item.key(), step);
            growth += growth(item.key(), row, weight(item.draft().content()));
            backlog += backlogGrowth(item.key(), row, weight(item.draft().content()));
        }
        fitsAsAWhole = growth <= 0 || partition.bytes + growth <= partition.bytesMax;
        keepsBacklog = backlog <= 0;
    }

    private static long backlogGrowth(String key, @Nullable EntryRow row, long weight) {
        return Text.bytesOf(key) + weight - (row != null && row.dirty ? row.weight() : 0);
    }

    CacheResult deleteAll(CacheCommand.DeleteAll command) {
        var found = new ArrayList<ItemResult>(command.items().size());
        boolean refused = false;
        for (var item : command.items()) {
            var row = partition.current(item.key(), step);
            var reason = refusal(row, item.ifVersion());
            refused |= reason != null;
            found.add(new ItemResult(reason == null ? step.sequence() : versionOf(row), isShown(row), reason));
        }
        if (refused && command.atomic()) {
            partition.counters.refused++;
            return undone(found);
        }
        for (int i = 0; i < found.size(); i++) {
            var item = command.items().get(i);
            if (found.get(i).refused() == null) {
                remove(item.key(), partition.row(item.key()));
            }
        }
        return new CacheResult.Batched(found, true, partition.isCrowded());
    }

    /** In a rejected atomic batch the other entries were not written either, so they are reported without a version. */
    private static CacheResult undone(List<ItemResult> found) {
        return new CacheResult.Batched(
                found.stream()
                        .map(each -> each.refused() == null ? new ItemResult(0, false, null) : each)
                        .toList(),
                false,
                false);
    }
}
