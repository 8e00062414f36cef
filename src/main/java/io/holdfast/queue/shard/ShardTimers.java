package io.holdfast.queue.shard;

import java.util.ArrayList;
import java.util.List;

/** A heap of the shards by their next deadline. Shards without a deadline are not in it. */
final class ShardTimers {

    private static final long SECOND = 1_000;

    private final List<ShardState> heap = new ArrayList<>();

    /** The first whole second after this time. Cleanup is due then, so that it needs at most one log entry a second. */
    static long nextSecond(long millis) {
        return (millis / SECOND + 1) * SECOND;
    }

    /** The first deadline of all shards; {@link MessageSlab#NEVER} if there is none. */
    long first() {
        return heap.isEmpty() ? MessageSlab.NEVER : heap.getFirst().due;
    }

    /** Removes and returns the shards that are due, in the order of their deadlines. */
    List<ShardState> takeDue(long millis) {
        var due = new ArrayList<ShardState>();
        while (first() <= millis) {
            var shard = heap.getFirst();
            remove(shard);
            due.add(shard);
        }
        return due;
    }

    /** Updates the position of the shard after its next deadline may have changed. */
    void follow(ShardState shard) {
        long due = shard.nextDue();
        if (due == shard.due && (shard.position != MessageSlab.NONE || due == MessageSlab.NEVER)) {
            return;
        }
        shard.due = due;
        if (due == MessageSlab.NEVER) {
            remove(shard);
            return;
        }
        if (shard.position == MessageSlab.NONE) {
            shard.position = heap.size();
            heap.add(shard);
        }
        rise(shard);
        sink(shard);
    }

    void remove(ShardState shard) {
        if (shard.position == MessageSlab.NONE) {
            return;
        }
        var last = heap.removeLast();
        if (last != shard) {
            put(last, shard.position);
            rise(last);
            sink(last);
        }
        shard.position = MessageSlab.NONE;
    }

    private static boolean isBefore(ShardState shard, ShardState other) {
        return shard.due != other.due ? shard.due < other.due : shard.id < other.id;
    }

    private void rise(ShardState shard) {
        while (shard.position > 0) {
            var parent = heap.get((shard.position - 1) >>> 1);
            if (!isBefore(shard, parent)) {
                return;
            }
            swap(shard, parent);
        }
    }

    private void sink(ShardState shard) {
        while (2 * shard.position + 1 < heap.size()) {
            int child = 2 * shard.position + 1;
            if (child + 1 < heap.size() && isBefore(heap.get(child + 1), heap.get(child))) {
                child++;
            }
            if (!isBefore(heap.get(child), shard)) {
                return;
            }
            swap(shard, heap.get(child));
        }
    }

    private void swap(ShardState shard, ShardState other) {
        int position = shard.position;
        put(shard, other.position);
        put(other, position);
    }

    private void put(ShardState shard, int position) {
        heap.set(position, shard);
        shard.position = position;
    }
}
