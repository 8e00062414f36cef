package io.holdfast.disk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The writes to a frozen database, kept on the heap while a snapshot of the database is written. A row here overrides
 * the row in the database; a deleted range hides all rows of the database in it.
 *
 * <p>One thread at a time writes, under the lock of its {@link RocksStorage}; any number may read.
 */
final class WriteOverlay {

    /** The capacity; when it is reached, writers wait until the snapshot is written. */
    static final long BYTES_MAX = 16L << 20;

    private static final Kept REMOVED = new Kept(null);
    private static final int ROW_BYTES = 100;

    /** Overrides a row in the database: a value, or null if the row was deleted. */
    record Kept(byte @Nullable [] value) {}

    record Range(byte[] from, byte[] to) {

        boolean has(byte[] key) {
            return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
        }
    }

    /** A consistent copy of one key range. */
    record View(NavigableMap<byte[], Kept> rows, List<Range> removed) {

        static View empty() {
            return new View(new TreeMap<>(Arrays::compareUnsigned), List.of());
        }

        /** Adds rows with the same precedence as those of the database. */
        void addBelow(Map<byte[], byte[]> older) {
            older.forEach((key, value) -> {
                if (!hides(key)) {
                    rows.put(key, new Kept(value));
                }
            });
        }

        /** Adds rows that override all others. */
        void addAbove(Map<byte[], byte[]> newer) {
            newer.forEach((key, value) -> rows.put(key, new Kept(value)));
        }

        boolean hides(byte[] key) {
            return rows.containsKey(key) || isRemoved(removed, key);
        }
    }

    private final ConcurrentNavigableMap<byte[], Kept> rows = new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
    private final List<Range> removed = new CopyOnWriteArrayList<>();
    private long bytes;

    void put(byte[] key, byte[] value) {
        rows.put(key, new Kept(value));
        bytes += ROW_BYTES + key.length + value.length;
    }

    void remove(byte[] key) {
        rows.put(key, REMOVED);
        bytes += ROW_BYTES + key.length;
    }

    void removeRange(byte[] from, byte[] to) {
        forgetRange(from, to);
        removed.add(new Range(from, to));
    }

    /** Drops the row, because the one in the database is newer. */
    void forget(byte[] key) {
        rows.remove(key);
    }

    void forgetRange(byte[] from, byte[] to) {
        rows.subMap(from, to).clear();
    }

    boolean isFull() {
        return bytes >= BYTES_MAX;
    }

    /** The entry that overrides the row in the database; null if the row in the database is current. */
    @Nullable
    Kept get(byte[] key) {
        var kept = rows.get(key);
        return kept == null && isRemoved(removed, key) ? REMOVED : kept;
    }

    private static boolean isRemoved(List<Range> removed, byte[] key) {
        for (var range : removed) {
            if (range.has(key)) {
                return true;
            }
        }
        return false;
    }

    View view(byte[] from, byte[] to) {
        return new View(new TreeMap<>(rows.subMap(from, to)), new ArrayList<>(removed));
    }

    /** The deleted ranges. They must be deleted from the database before any row is merged. */
    List<Range> removedRanges() {
        return removed;
    }

    void forgetRemovedRanges() {
        removed.clear();
    }

    Map.@Nullable Entry<byte[], Kept> first() {
        return rows.firstEntry();
    }
}
