package io.holdfast.queue.shard;

import org.jspecify.annotations.Nullable;

/**
 * The ready messages of one group or priority, in the order of their numbers. Most arrive in that order and are in a
 * linked list. A message that returned or was delayed can have a lower number than the last of the list, and is in a
 * heap beside it.
 */
final class ReadyList {

    private final MessageSlab slab;
    private final RowList fresh;
    private @Nullable RowHeap returned;

    ReadyList(MessageSlab slab) {
        this.slab = slab;
        this.fresh = new RowList(slab);
    }

    /** The linked list: messages that arrived in the order of their numbers. */
    RowList fresh() {
        return fresh;
    }

    int size() {
        return fresh.size() + (returned == null ? 0 : returned.size());
    }

    /** The row with the lowest number; {@link MessageSlab#NONE} if there is none. */
    int first() {
        int came = fresh.first();
        int back = returned == null ? MessageSlab.NONE : returned.first();
        if (back == MessageSlab.NONE || came == MessageSlab.NONE) {
            return back == MessageSlab.NONE ? came : back;
        }
        return slab.number(came) < slab.number(back) ? came : back;
    }

    /**
     * The earliest time at which a message became ready, among the first {@code most} of the list and of the heap;
     * {@code otherwise} if that is earlier.
     */
    long oldest(int most, long otherwise) {
        long oldest = otherwise;
        int row = fresh.first();
        for (int i = 0; i < most && row != MessageSlab.NONE; i++) {
            oldest = Math.min(oldest, slab.since(row));
            row = slab.behind(row);
        }
        for (int i = 0; returned != null && i < most && i < returned.size(); i++) {
            oldest = Math.min(oldest, slab.since(returned.get(i)));
        }
        return oldest;
    }

    /** When the first message became ready; {@link MessageSlab#NEVER} if there is none. */
    long firstSince() {
        return size() == 0 ? MessageSlab.NEVER : slab.since(first());
    }

    void add(int row) {
        int last = fresh.last();
        if (last == MessageSlab.NONE || slab.number(row) > slab.number(last)) {
            fresh.append(row);
            return;
        }
        if (returned == null) {
            returned = new RowHeap(slab.byNumber());
        }
        slab.mark(row, MessageFlags.RETURNED, true);
        returned.add(row);
    }

    void remove(int row) {
        if (returned != null && slab.is(row, MessageFlags.RETURNED)) {
            slab.mark(row, MessageFlags.RETURNED, false);
            returned.remove(row);
        } else {
            fresh.remove(row);
        }
    }

    void replace(int row) {
        if (returned != null && slab.is(row, MessageFlags.RETURNED)) {
            returned.replace(row);
        } else {
            fresh.replace(row);
        }
    }
}
