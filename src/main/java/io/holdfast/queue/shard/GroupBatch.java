package io.holdfast.queue.shard;

import java.util.Arrays;

/** Finds the messages of a group that were delivered together and are still in flight. */
final class GroupBatch {

    static final long[] NO_MESSAGES = {};

    private GroupBatch() {}

    /** The numbers of the messages that come after this one in its batch. */
    static long[] later(ShardState state, int row) {
        var slab = state.slab;
        var group = state.groups.of(row);
        if (group == null || group.inFlight == 1) {
            return NO_MESSAGES;
        }
        var mates = new long[group.inFlight];
        int count = 0;
        for (int mate = slab.behind(row); areTogether(slab, row, mate); mate = slab.behind(mate)) {
            if (slab.group(mate) == group.id) {
                mates[count++] = slab.number(mate);
            }
        }
        return Arrays.copyOf(mates, count);
    }

    /** Whether a message comes before this one in its batch. */
    static boolean hasEarlier(ShardState state, int row) {
        var slab = state.slab;
        if (slab.group(row) == MessageSlab.NONE) {
            return false;
        }
        for (int mate = slab.before(row); areTogether(slab, row, mate); mate = slab.before(mate)) {
            if (slab.group(mate) == slab.group(row)) {
                return true;
            }
        }
        return false;
    }

    private static boolean areTogether(MessageSlab slab, int row, int other) {
        return other != MessageSlab.NONE && QueueStepContext.areTogether(slab.lease(other), slab.lease(row));
    }
}
