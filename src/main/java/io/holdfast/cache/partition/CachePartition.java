package io.holdfast.cache.partition;

import io.holdfast.cache.BackingStoreWatermark;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.FillLease;
import io.holdfast.core.HeapSize;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.UsageReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The part of one cache in one data group: its rows, their indexes and its purge records. */
final class CachePartition {

    /**
     * Approximate heap size of a row in all indexes, excluding its strings. The next constant is that of a purge
     * record.
     */
    private static final int ROW_HEAP_BYTES = 246;

    private static final int FLOOR_HEAP_BYTES = 300;

    /** Approximate heap size of the count of a tag, which shares its string with a row. */
    private static final int TAG_HEAP_BYTES = 48;

    final CacheName cache;
    /** The sequence of the step that created this partition; also its id in the key-value store. */
    final long id;
    /** The first version of the cache in the catalog. */
    final long birth;

    final PartitionStorage storage;
    /** The version of the settings; {@link EntryRow#NO_VERSION} before there are any. */
    long version = EntryRow.NO_VERSION;

    CacheSettings settings = CacheSettings.DEFAULT;
    long bytesMax = 1;

    /** Rows of entries by key. Tombstones are kept apart, so that a scan does not slow down after many deletions. */
    final TreeMap<String, EntryRow> entries = new TreeMap<>();

    private final TreeMap<String, EntryRow> deletions = new TreeMap<>();
    /** Rows of entries, without tombstones; least recently written first. */
    final TreeSet<EntryRow> byVersion = new TreeSet<>(EntryRow.BY_VERSION);

    final TreeSet<EntryRow> byDue = new TreeSet<>(EntryRow.BY_DUE);
    final TreeSet<EntryRow> dirty = new TreeSet<>(EntryRow.BY_VERSION);
    /** Clean tombstones, which need no write-back; oldest first. */
    final TreeSet<EntryRow> tombstones = new TreeSet<>(EntryRow.BY_VERSION);

    /** The number of rows that have each tag. */
    private final Map<String, Integer> tagCounts = new LinkedHashMap<>();

    final S3Fifo evictionOrder = new S3Fifo(this);
    final TagPurges tagPurges = new TagPurges();
    final RemovedEntrySweep sweep = new RemovedEntrySweep(this);
    final PartitionCounters counters = new PartitionCounters();
    /** Entries that were written before this version have been cleared. */
    long clearFloor = EntryRow.NO_VERSION;
    /**
     * Fill leases issued before this sequence are invalid, because the change history needed to validate them has been
     * discarded.
     */
    long fillFloor = EntryRow.NO_VERSION;
    /**
     * A tagged entry that exists only in the backing store counts as purged if its version is lower than this, because
     * the purge records needed to check it have been dropped.
     */
    long purgeFloor = EntryRow.NO_VERSION;

    BackingStoreWatermark store = BackingStoreWatermark.START;
    final FullWriteBack fullWriteBack = new FullWriteBack(this);
    /** The sequence of the last step that changed anything. */
    long touched;

    long bytes;
    long dirtyBytes;
    private long textBytes;
    final long[] kinds = new long[EntryRow.Kind.values().length];
    /** When this partition next needs a timer step; {@link EntryRow#NEVER} if it does not. */
    long due = EntryRow.NEVER;

    CachePartition(KeyValueStore keyValueStore, CacheName cache, long id, long birth) {
        this.cache = cache;
        this.id = id;
        this.birth = birth;
        this.storage = new PartitionStorage(keyValueStore, id);
    }

    boolean isBacked() {
        return settings.backing() != CacheSettings.Backing.NONE;
    }

    /** Whether the backing store lacks the current state of the row. */
    boolean isUnwritten(EntryRow row) {
        return row.dirty || (!row.isGone() && fullWriteBack.covers(row));
    }

    /** Whether only the backing store can tell if the entry exists. */
    boolean mayBeInStore(@Nullable EntryRow row) {
        return isBacked() && (row == null || (row.isGone() && !row.dirty && !row.missing));
    }

    /** Whether the write-back backlog is too large. */
    boolean isBacklogFull() {
        return isBacked() && dirtyBytes > bytesMax / 2;
    }

    /** Whether the key or one of the new tags has changed since the lease was granted. */
    boolean isVoid(@Nullable EntryRow row, FillLease fill, List<String> tags) {
        return fillFloor > fill.basis()
                || clearFloor > fill.basis()
                || (row != null && row.changed > fill.basis())
                || tagPurges.last(tags) > fill.basis();
    }

    /** Adds a row to the indexes. */
    void addToIndexes(EntryRow row) {
        row.due = row.nextDue();
        byKey(row).put(row.key, row);
        kinds[row.kind.ordinal()]++;
        bytes += row.bytes();
        textBytes += textBytes(row);
        countTags(row, 1);
        if (row.due != EntryRow.NEVER) {
            byDue.add(row);
        }
        if (!row.isGone()) {
            byVersion.add(row);
        }
        if (row.dirty) {
            dirty.add(row);
            dirtyBytes += row.weight();
        } else if (row.isGone()) {
            tombstones.add(row);
        }
    }

    /** Removes a row from the indexes. Must be called before the row changes. */
    void removeFromIndexes(EntryRow row) {
        byKey(row).remove(row.key);
        kinds[row.kind.ordinal()]--;
        bytes -= row.bytes();
        textBytes -= textBytes(row);
        countTags(row, -1);
        if (row.due != EntryRow.NEVER) {
            byDue.remove(row);
        }
        (row.isGone() ? tombstones : byVersion).remove(row);
        if (dirty.remove(row)) {
            dirtyBytes -= row.weight();
        }
    }

    private TreeMap<String, EntryRow> byKey(EntryRow row) {
        return row.isGone() ? deletions : entries;
    }

    /** The entry or tombstone of the key; null if there is neither. */
    @Nullable
    EntryRow row(String key) {
        var entry = entries.get(key);
        return entry == null ? deletions.get(key) : entry;
    }

    private int rowCount() {
        return entries.size() + deletions.size();
    }

    private void countTags(EntryRow row, int change) {
        for (var tag : row.tags) {
            tagCounts.merge(tag, change, (count, more) -> count + more == 0 ? null : count + more);
        }
    }

    boolean hasTag(String tag) {
        return tagCounts.containsKey(tag);
    }

    private static long textBytes(EntryRow row) {
        long size = HeapSize.of(row.key);
        for (var tag : row.tags) {
            size += HeapSize.of(tag);
        }
        return size;
    }

    /** Approximate heap size. */
    long heapBytes() {
        return (long) rowCount() * ROW_HEAP_BYTES
                + (long) tagPurges.size() * FLOOR_HEAP_BYTES
                + (long) tagCounts.size() * TAG_HEAP_BYTES
                + textBytes;
    }

    void reportUsage(UsageReport report) {
        var consumer = LimitConsumer.cache(cache.value());
        report.heap(consumer, heapBytes());
        report.add(settings.evicts() ? Limit.CACHE_BYTES : Limit.UNEVICTED_CACHE_BYTES, consumer, bytes, bytesMax);
        report.add(Limit.TAG_PURGES, consumer, tagPurges.size(), CacheLimits.FLOORS_MAX);
        report.add(Limit.CACHE_DELETIONS, consumer, tombstones.size(), CacheLimits.TOMBSTONES_MAX);
        if (isBacked()) {
            report.add(Limit.WRITE_BACK_BYTES, consumer, dirtyBytes, Math.max(1, bytesMax / 2));
        }
    }

    CacheQueryResult.DisposableRows disposableRows() {
        int clean = settings.evicts() ? Math.max(0, rowCount() - tombstones.size() - dirty.size()) : 0;
        return new CacheQueryResult.DisposableRows(
                cache, clean, tombstones.size(), ROW_HEAP_BYTES + textBytes / Math.max(1, rowCount()));
    }

    /** Adds a changed row to the indexes and stores its metadata. */
    void save(EntryRow row) {
        addToIndexes(row);
        storage.putHead(row);
    }

    /** Removes a row and its metadata. Its content, if any, must have been removed before. */
    void forget(EntryRow row) {
        removeFromIndexes(row);
        storage.removeHead(row.key);
    }

    /** Returns the row after applying purges and expiry to it; null if nothing is left. */
    @Nullable
    EntryRow current(String key, CacheStepContext step) {
        var row = row(key);
        if (row != null) {
            new EntryExpiry(this).update(row, step);
        }
        return row(key);
    }

    /** The sequence of the last purge or clear; {@link EntryRow#NO_VERSION} if there was none. */
    long lastFloor() {
        return Math.max(clearFloor, sweep.lastPurge);
    }

    /** Whether the partition exceeds its size limit, so that entries should be evicted. */
    boolean isCrowded() {
        return bytes > bytesMax && settings.evicts();
    }

    long nextDue() {
        long first = byDue.isEmpty() ? EntryRow.NEVER : byDue.first().due;
        return Math.min(first, Math.min(sweep.nextDue(), fullWriteBack.nextDue()));
    }
}
