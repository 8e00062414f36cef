package io.holdfast.disk;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Inserted rows that the database does not have yet. Most messages are acknowledged moments after they were sent, and
 * their rows then are added and removed here without a write to the database. The others stay until the next snapshot;
 * when the buffer is full, new rows go to the database.
 */
final class InsertBuffer {

    private static final int ROW_BYTES = 100;

    private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    private final long heapBytes;
    private long bytes;

    InsertBuffer(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /** Returns an empty buffer of the same capacity. */
    InsertBuffer successor() {
        return new InsertBuffer(heapBytes);
    }

    /** The capacity for a node with this memory budget. */
    static long bytesMax(long heapBytes) {
        return Math.min(16L << 20, heapBytes / 64);
    }

    /** Adds a row whose key is neither here nor in the database; false if there is no room. */
    synchronized boolean offer(byte[] key, byte[] value) {
        if (bytes + bytes(key, value) > bytesMax(heapBytes)) {
            return false;
        }
        rows.put(key, value);
        bytes += bytes(key, value);
        return true;
    }

    /** Changes a row; false if it is not here. */
    synchronized boolean replace(byte[] key, byte[] value) {
        var before = rows.replace(key, value);
        if (before != null) {
            bytes += value.length - before.length;
        }
        return before != null;
    }

    /** Removes a row; false if it is not here. */
    synchronized boolean remove(byte[] key) {
        var before = rows.remove(key);
        if (before != null) {
            bytes -= bytes(key, before);
        }
        return before != null;
    }

    synchronized void removeRange(byte[] from, byte[] to) {
        var range = rows.subMap(from, to);
        range.forEach((key, value) -> bytes -= bytes(key, value));
        range.clear();
    }

    synchronized byte @Nullable [] get(byte[] key) {
        return rows.get(key);
    }

    /** A copy of the rows from one key (inclusive) to another (exclusive). */
    synchronized Map<byte[], byte[]> range(byte[] from, byte[] to) {
        return new TreeMap<>(rows.subMap(from, to));
    }

    synchronized Map.@Nullable Entry<byte[], byte[]> first() {
        return rows.firstEntry();
    }

    private static long bytes(byte[] key, byte[] value) {
        return (long) ROW_BYTES + key.length + value.length;
    }
}
