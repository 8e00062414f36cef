package io.holdfast.queue.shard;

import java.util.Arrays;

/**
 * Rebuilds the in-memory state of a shard from the message headers in storage. They are read in the order of message
 * numbers, so messages in flight and dead ones are sorted by lease or dead-letter number afterwards.
 */
final class ShardRecovery {

    private static final class Sorted {

        private long[] keys = new long[16];
        private int[] rows = new int[16];
        private int size;

        void add(long key, int row) {
            if (size == keys.length) {
                keys = Arrays.copyOf(keys, size * 2);
                rows = Arrays.copyOf(rows, size * 2);
            }
            keys[size] = key;
            rows[size++] = row;
        }
    }

    private final ShardState shard;
    private final Sorted inFlight = new Sorted();
    private final Sorted dead = new Sorted();

    ShardRecovery(ShardState shard) {
        this.shard = shard;
    }

    void read(long lastNumber) {
        // Suspend compaction: paging out frees rows during the scan, and unlinked rows must not move.
        shard.rowsStay = true;
        shard.storage.scanHeaders((header, number) -> take(number, header));
        linkAll(inFlight);
        linkAll(dead);
        shard.rowsStay = false;
        shard.index.wasUpTo(lastNumber);
    }

    private void take(long number, byte[] header) {
        var slab = shard.slab;
        int row = slab.take(number);
        MessageHeader.unpack(header, slab, row, shard.groups);
        shard.index.append(row);
        shard.bytes += slab.size(row);
        var group = shard.groups.of(row);
        if (group != null) {
            shard.groups.addMembers(group, 1);
        }
        switch (slab.state(row)) {
            case READY, DELAYED -> {
                shard.link(row);
                shard.paging.settle();
            }
            case IN_FLIGHT -> inFlight.add(slab.lease(row), row);
            case DEAD -> dead.add(slab.lease(row), row);
        }
    }

    /** Adds the rows to the shard in key order. The keys are unique lease or dead-letter numbers. */
    private void linkAll(Sorted rows) {
        var order = new long[rows.size];
        System.arraycopy(rows.keys, 0, order, 0, rows.size);
        Arrays.sort(order);
        var byKey = new int[rows.size];
        for (int i = 0; i < rows.size; i++) {
            byKey[Arrays.binarySearch(order, rows.keys[i])] = rows.rows[i];
        }
        for (int row : byKey) {
            shard.link(row);
        }
    }
}
