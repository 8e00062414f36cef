package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.ISOLATION;
import static io.holdfast.core.FeatureBound.RECLAMATION;
import static io.holdfast.core.FeatureBound.REVISED_RULES;

import io.holdfast.core.FeatureBound;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueResult.Sent;
import java.util.ArrayList;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies sends. Each message is accepted or rejected individually. Duplicates are recognised even if the queue is
 * paused or full.
 */
final class SendCommands {

    private final ShardState state;
    private final MessageLifecycle lifecycle;

    SendCommands(ShardState state, MessageLifecycle lifecycle) {
        this.state = state;
        this.lifecycle = lifecycle;
    }

    Sent send(QueueStepContext step, Send command) {
        var fates = new ArrayList<Acceptance>(command.messages().size());
        var blockedGroups = new TreeMap<String, SendOutcome>();
        int index = 0;
        for (var newMessage : command.messages()) {
            var group = command.ordered() ? newMessage.group() : null;
            var acceptance =
                    check(step, step.number(index++), newMessage, group == null ? null : blockedGroups.get(group));
            commit(step, newMessage, acceptance);
            var fate = acceptance.fate();
            if (group != null && (fate == SendOutcome.QUEUE_FULL || fate == SendOutcome.IDS_EXHAUSTED)) {
                blockedGroups.put(group, fate);
            }
            fates.add(acceptance);
        }
        return new Sent(fates);
    }

    /**
     * Decides whether the shard accepts the message, without adding or counting it.
     *
     * @param blockedBy the rejection of an earlier message that this one must not overtake; null if there is none
     */
    Acceptance check(QueueStepContext step, long number, NewMessage newMessage, @Nullable SendOutcome blockedBy) {
        if (newMessage.hasPriorityInGroup() && state.settings.hasOrderedGroups()) {
            return new Acceptance(SendOutcome.GROUP_ORDERED, 0);
        }
        var id = newMessage.deduplicationId();
        var holder = id == null ? null : holder(step, id, newMessage.fingerprint());
        if (holder != null) {
            return holder.isSame()
                    ? new Acceptance(SendOutcome.DUPLICATE, holder.number())
                    : new Acceptance(SendOutcome.ID_REUSED, 0);
        }
        if (state.sendPause.active()) {
            return new Acceptance(SendOutcome.PAUSED, 0);
        }
        if (blockedBy != null) {
            return new Acceptance(blockedBy, 0);
        }
        var groupRejection = newMessage.group() == null ? null : rejectionOf(newMessage.group());
        if (groupRejection != null) {
            return new Acceptance(groupRejection, 0);
        }
        int size = newMessage.payload().bytes().length;
        if (state.messages() >= state.messagesMax() || state.bytes + size > state.bytesMax()) {
            if (state.follows(ISOLATION) && size <= state.bytesMax()) {
                state.refusedBytes = size;
            }
            return new Acceptance(SendOutcome.QUEUE_FULL, 0);
        }
        if (id != null && window() > 0 && state.deduplication.size() >= QueueLimits.DEDUPLICATION_IDS_MAX) {
            long untilFree = state.deduplication.oldestMillis() + window() - step.millis();
            return new Acceptance(SendOutcome.IDS_EXHAUSTED, 0, state.follows(RECLAMATION) ? untilFree : 0);
        }
        return new Acceptance(SendOutcome.SENT, number);
    }

    /** Why the group accepts no message; null if it does. */
    private @Nullable SendOutcome rejectionOf(String name) {
        if (state.groupPauses.sending(name).active()) {
            return SendOutcome.GROUP_PAUSED;
        }
        var group = state.settings.groupMessagesMax() == 0 ? null : state.groups.find(name);
        return group != null && state.groups.isFull(group) ? SendOutcome.GROUP_FULL : null;
    }

    /** The earlier message that has this deduplication id; null if the id is free. */
    private PendingIds.@Nullable Holder holder(QueueStepContext step, String id, long fingerprint) {
        var ids = state.deduplication;
        if (window() > 0) {
            ids.forget(step.millis() - window());
            long before = ids.find(id, step.millis() - window());
            if (before >= 0) {
                return new PendingIds.Holder(ids.number(before), ids.fingerprint(before) == fingerprint);
            }
            return state.wasPending ? state.pendingIds.find(PendingIds.Id.of(id, fingerprint)) : null;
        }
        if (!state.deduplicatesWhilePending()) {
            return null;
        }
        // After a change of the mode, converting a large window takes several steps.
        long unconverted = state.follows(RECLAMATION) && ids.size() > 0 ? ids.find(id, -1) : -1;
        if (unconverted >= 0) {
            state.pendingIds.adopt(unconverted);
        }
        return state.pendingIds.find(PendingIds.Id.of(id, fingerprint));
    }

    /** Whether the deduplication id of the message is in use. Unlike {@link #check}, it changes nothing. */
    static boolean isKnown(ShardState shard, NewMessage message) {
        var id = message.deduplicationId();
        if (id == null || !shard.follows(FeatureBound.RECLAMATION)) {
            return false;
        }
        return shard.deduplicatesWhilePending()
                ? shard.pendingIds.find(PendingIds.Id.of(id, message.fingerprint())) != null
                : shard.deduplication.size() > 0 && shard.deduplication.find(id, -1) >= 0;
    }

    /** Carries out the decision of {@link #check}. */
    void commit(QueueStepContext step, NewMessage newMessage, Acceptance acceptance) {
        switch (acceptance.fate()) {
            case SENT -> add(step, acceptance.message(), newMessage);
            case DUPLICATE -> state.shardCounters.duplicates++;
            default -> state.shardCounters.refused++;
        }
    }

    private void add(QueueStepContext step, long number, NewMessage newMessage) {
        var id = newMessage.deduplicationId();
        var remembered = PendingIds.Id.NONE;
        if (id != null && state.deduplicatesWhilePending()) {
            var pendingId = PendingIds.Id.of(id, newMessage.fingerprint());
            state.pendingIds.add(pendingId, number);
            remembered = state.follows(RECLAMATION) ? pendingId : PendingIds.Id.ofKey(pendingId.key());
        } else if (id != null && window() > 0) {
            state.deduplication.add(id, number, newMessage.fingerprint(), step.millis());
        }
        state.refusedBytes = 0;
        lifecycle.add(
                step,
                number,
                newMessage,
                new MessageExtras(state.follows(REVISED_RULES) ? newMessage.ttlMillis() : 0, remembered));
    }

    private long window() {
        return state.deduplicatesWhilePending() ? 0 : state.settings.deduplicationMillis();
    }
}
