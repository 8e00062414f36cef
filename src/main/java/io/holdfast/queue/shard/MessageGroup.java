package io.holdfast.queue.shard;

import org.jspecify.annotations.Nullable;

/** A message group in its shard. It exists as long as it has messages, dead ones included. */
final class MessageGroup {

    final String name;
    /** The id by which message rows refer to the group; differs between replicas. */
    final int id;

    final ReadyList ready;
    private @Nullable RowHeap delayed;
    int inFlight;

    /** How many receives of one message each the group could serve now if it had no rate. */
    int places;
    /** Number of its messages, dead ones included. */
    int members;
    /** Whether the group's messages are being dead-lettered; delivery is suspended meanwhile. */
    boolean beingBuried;
    /** Whether {@link MessageGroups#alive} counts the group. */
    boolean counted;
    /** Whether the group is in {@link MessageGroupRotation}, and its neighbours there. */
    boolean waiting;

    @Nullable
    MessageGroup before;

    @Nullable
    MessageGroup behind;

    MessageGroup(String name, int id, MessageSlab slab) {
        this.name = name;
        this.id = id;
        this.ready = new ReadyList(slab);
    }

    void addDelayed(int row, MessageSlab slab) {
        if (delayed == null) {
            delayed = new RowHeap(slab.byNumber());
        }
        delayed.add(row);
    }

    void removeDelayed(int row) {
        if (delayed != null) {
            delayed.remove(row);
        }
    }

    void replaceDelayed(int row) {
        if (delayed != null) {
            delayed.replace(row);
        }
    }

    /** The delayed row with the lowest number; {@link MessageSlab#NONE} if there is none. */
    int firstDelayed() {
        return delayed == null ? MessageSlab.NONE : delayed.first();
    }

    int delayed() {
        return delayed == null ? 0 : delayed.size();
    }

    /** Number of its messages that are not dead. */
    int alive() {
        return ready.size() + delayed() + inFlight;
    }
}
