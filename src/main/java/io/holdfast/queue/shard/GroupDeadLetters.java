package io.holdfast.queue.shard;

import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.shard.ShardState.Burial;
import java.util.Objects;

/**
 * Dead-letters the rest of a message group after one of its messages failed, in queues with {@link
 * QueueSettings.OnFailure#BURY_GROUP}. Messages that were delivered together with the failed one become dead letters
 * at once. A long group is dead-lettered in several steps, and its delivery is suspended meanwhile.
 */
final class GroupDeadLetters {

    private final ShardState state;
    private final MessageLifecycle lifecycle;

    GroupDeadLetters(ShardState state, MessageLifecycle lifecycle) {
        this.state = state;
        this.lifecycle = lifecycle;
    }

    /** The numbers of the messages in flight that are dead-lettered with this one if it fails. */
    static long[] deliveredWith(ShardState state, int row) {
        return state.settings.onFailure() == QueueSettings.OnFailure.BURY_GROUP
                ? GroupBatch.later(state, row)
                : GroupBatch.NO_MESSAGES;
    }

    /**
     * Starts to dead-letter a group. The caller has set {@code isBeingDeadLettered} already, so that none of its messages is
     * delivered meanwhile.
     */
    void begin(QueueStepContext step, MessageGroup group, long failed, long[] mates) {
        for (long mate : mates) {
            lifecycle.buryWithGroup(step, state.index.find(mate));
        }
        var before = state.burials.get(group.name);
        long after = before == null ? failed : Math.min(failed, before.after());
        state.burials.put(group.name, new Burial(after, state.index.last()));
        if (before == null) {
            state.burialsLeft -= sweep(step, group, state.burialsLeft);
        }
    }

    /**
     * Continues with the first group that is being dead-lettered; returns the number of messages dead-lettered in this
     * step.
     */
    int continueFirst(QueueStepContext step, int most) {
        var name = state.burials.keySet().iterator().next();
        return sweep(step, Objects.requireNonNull(state.groups.find(name)), most);
    }

    private int sweep(QueueStepContext step, MessageGroup group, int most) {
        var burial = Objects.requireNonNull(state.burials.get(group.name));
        var skipped = new IntStore();
        int buried = 0;
        int row = first(group);
        while (row != MessageSlab.NONE && state.slab.number(row) <= burial.upTo() && buried < most) {
            if (state.slab.number(row) <= burial.after()) {
                state.unlink(row);
                skipped.push(row);
            } else {
                lifecycle.buryWithGroup(step, row);
                buried++;
            }
            row = first(group);
        }
        while (skipped.size() > 0) {
            state.link(skipped.pop());
        }
        if (row == MessageSlab.NONE || state.slab.number(row) > burial.upTo()) {
            state.burials.remove(group.name);
            group.isBeingDeadLettered = false;
        }
        state.refresh(group);
        return buried;
    }

    private int first(MessageGroup group) {
        int ready = group.firstReady();
        int delayed = group.firstDelayed();
        if (ready == MessageSlab.NONE || delayed == MessageSlab.NONE) {
            return ready == MessageSlab.NONE ? delayed : ready;
        }
        return state.slab.number(ready) < state.slab.number(delayed) ? ready : delayed;
    }
}
