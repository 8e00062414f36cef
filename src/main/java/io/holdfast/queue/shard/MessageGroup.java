package io.holdfast.queue.shard;

import io.holdfast.queue.QueueLimits;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A message group in its shard. It exists as long as it has messages, dead ones included. */
final class MessageGroup {

    private static final ReadyList[] NO_LISTS = {};

    final String name;
    /** The id by which message rows refer to the group; differs between replicas. */
    final int id;

    /** The ready messages without a priority. */
    private final ReadyList ready;

    /** The other ready messages, highest priority first; empty until the group gets one. */
    private ReadyList[] prioritized = NO_LISTS;

    private @Nullable RowHeap delayed;
    int inFlight;

    /** How many receives of one message each the group could serve now if it had no rate. */
    int deliverable;
    /** Number of its messages, dead ones included. */
    int members;
    /** Whether the group's messages are being dead-lettered; delivery is suspended meanwhile. */
    boolean isBeingDeadLettered;
    /** Whether {@link MessageGroups#alive} counts the group. */
    boolean isCountedAsAlive;
    /** Whether the group is in {@link MessageGroupRotation}, and its neighbours there. */
    boolean waiting;

    @Nullable
    MessageGroup previous;

    @Nullable
    MessageGroup next;

    MessageGroup(String name, int id, MessageSlab slab) {
        this.name = name;
        this.id = id;
        this.ready = new ReadyList(slab);
    }

    boolean hasPriorities() {
        return prioritized.length > 0;
    }

    void addPriorities(MessageSlab slab) {
        prioritized = new ReadyList[QueueLimits.PRIORITY_MAX];
        Arrays.setAll(prioritized, _ -> new ReadyList(slab));
    }

    ReadyList readyList(int priority) {
        return priority == 0 ? ready : prioritized[QueueLimits.PRIORITY_MAX - priority];
    }

    /** Number of its ready messages. */
    int ready() {
        int count = ready.size();
        for (var list : prioritized) {
            count += list.size();
        }
        return count;
    }

    /** The first ready row by priority, then by number; {@link MessageSlab#NONE} if there is none. */
    int firstReady() {
        for (var list : prioritized) {
            if (list.size() > 0) {
                return list.first();
            }
        }
        return ready.first();
    }

    /** The earliest time at which the first message of a priority became ready; {@link MessageSlab#NEVER} if none. */
    long readySince() {
        long since = ready.firstSince();
        for (var list : prioritized) {
            since = Math.min(since, list.firstSince());
        }
        return since;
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
        return ready() + delayed() + inFlight;
    }
}
