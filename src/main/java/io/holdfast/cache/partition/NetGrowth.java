package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Item;
import io.holdfast.core.Command;
import io.holdfast.core.HeapSize;
import java.util.List;

/** Decides whether a command adds to the memory or disk space of a partition. This is not a replicated decision. */
final class NetGrowth {
    /** Values up to this size count as equally large, so that flags and counters can always change. */
    private static final int SMALL_VALUE_BYTES = 64;

    private NetGrowth() {}

    static boolean isPositive(CachePartition partition, CacheCommand command) {
        return switch (command) {
            case CacheCommand.Write write ->
                isPositive(partition, List.of(new Item(write.key().key(), write.draft(), write.ifVersion())), true);
            case CacheCommand.WriteAll all -> isPositive(partition, all.items(), all.atomic());
            case CacheCommand.Increment increment -> {
                var row = partition.row(increment.key().key());
                yield row == null || row.isGone() || heapBytes(increment.newTags()) > heapBytes(row.tags);
            }
            default -> true;
        };
    }

    private static boolean isPositive(CachePartition partition, List<Item> items, boolean atomic) {
        long heap = 0;
        long disk = 0;
        for (var item : items) {
            var row = partition.row(item.key());
            if (row == null || row.isGone()) {
                return true;
            }
            var content = item.draft().content();
            // An item that may fail alone frees nothing for the others.
            long least = atomic || item.ifVersion() == Command.ANY_VERSION ? Long.MIN_VALUE : 0;
            heap += Math.max(least, heapBytes(item.draft().tags()) - heapBytes(row.tags));
            disk += Math.max(least, diskBytes(content == null ? 0 : content.size()) - diskBytes(row.size));
        }
        return heap > 0 || disk > 0;
    }

    private static long heapBytes(List<String> tags) {
        return tags.stream().mapToLong(HeapSize::of).sum();
    }

    private static long diskBytes(int size) {
        return Math.max(size, SMALL_VALUE_BYTES);
    }
}
