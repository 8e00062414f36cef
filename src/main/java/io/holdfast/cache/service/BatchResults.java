package io.holdfast.cache.service;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.service.BatchReader.ItemRead;
import io.holdfast.web.RequestMemory;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The results of a batch read, which arrive in any order. It keeps the values of the first keys that fit into a
 * response, and discards every other value at once. Thread-safe.
 */
final class BatchResults {

    /** Maximum size of all values in one response. */
    static final long BYTES_MAX = 4L << 20;

    /** The copy of a value as text or base64, for each byte. */
    private static final int ENCODED_BYTES = 2;

    /** The heap for a result apart from its value, and for each of its tags. */
    private static final int ITEM_BYTES = 256;

    private static final int TAG_BYTES = 176;

    private final List<CacheKey> keys;
    private final List<Long> copyMillis;
    private final RequestMemory memory;
    private final @Nullable ItemRead[] items;
    private long bytes;

    /** The values from this position on do not fit. */
    private int end;

    /** @param copyMillis how long the client may keep a copy of each entry */
    BatchResults(List<CacheKey> keys, List<Long> copyMillis, RequestMemory memory) {
        this.keys = keys;
        this.copyMillis = copyMillis;
        this.memory = memory;
        this.items = new ItemRead[keys.size()];
        this.end = keys.size();
        memory.reserve((long) ITEM_BYTES * keys.size());
    }

    /** @throws io.holdfast.web.ProblemException if the node has no memory for the value */
    synchronized void add(int index, ReadResult read) {
        var key = keys.get(index).key();
        var content = read.content();
        if (read.state() != ReadResult.State.PRESENT || content == null) {
            items[index] = new ItemRead.Missing(key, read.state(), copyMillis.get(index));
        } else if (index >= end) {
            items[index] = new ItemRead.Omitted(key, read.version());
        } else {
            var found = new ItemRead.Found(
                    key, read, ValueCompression.plain(content), content.type(), copyMillis.get(index));
            memory.reserve(heapBytes(found));
            items[index] = found;
            bytes += found.value().remaining();
            while (bytes > BYTES_MAX) {
                omitLast();
            }
        }
    }

    private void omitLast() {
        if (items[--end] instanceof ItemRead.Found found) {
            items[end] = new ItemRead.Omitted(found.key(), found.entry().version());
            bytes -= found.value().remaining();
            memory.release(heapBytes(found));
        }
    }

    private static long heapBytes(ItemRead.Found found) {
        return ValueCompression.heapBytes(Objects.requireNonNull(found.entry().content()), found.value())
                + encodedBytes(found);
    }

    private static long encodedBytes(ItemRead.Found found) {
        return (long) ENCODED_BYTES * found.value().remaining()
                + (long) TAG_BYTES * found.entry().tags().size();
    }

    /** The memory that is reserved for the result, apart from its stored value. */
    static long responseBytes(ItemRead read) {
        return ITEM_BYTES + (read instanceof ItemRead.Found found ? encodedBytes(found) : 0);
    }

    synchronized long bytes() {
        return bytes;
    }

    /** Whether a value has not fitted, so that later keys need not be read. */
    synchronized boolean isFull() {
        return end < keys.size();
    }

    /** The results in the order of the keys. Keys that were not read are omitted. */
    synchronized List<ItemRead> toList() {
        return IntStream.range(0, keys.size())
                .mapToObj(index -> Objects.requireNonNullElseGet(
                        items[index], () -> new ItemRead.Omitted(keys.get(index).key(), 0)))
                .toList();
    }
}
