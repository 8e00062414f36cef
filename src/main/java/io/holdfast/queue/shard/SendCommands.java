package io.holdfast.queue.shard;

import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueResult.Sent;
import io.holdfast.queue.QueueSettings;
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
                    accept(step, step.number(index++), newMessage, group == null ? null : blockedGroups.get(group));
            var fate = acceptance.fate();
            if (group != null && (fate == SendOutcome.QUEUE_FULL || fate == SendOutcome.IDS_EXHAUSTED)) {
                blockedGroups.put(group, fate);
            }
            fates.add(acceptance);
        }
        return new Sent(fates);
    }

    /** @param blockedBy the rejection of an earlier message that this one must not overtake; null if there is none */
    private Acceptance accept(
            QueueStepContext step, long number, NewMessage newMessage, @Nullable SendOutcome blockedBy) {
        boolean whilePending = state.settings.deduplicationMode() == QueueSettings.DeduplicationMode.PENDING;
        var pendingId = whilePending ? newMessage.deduplicationId() : null;
        var holder = pendingId == null ? null : state.pendingIds.find(pendingId);
        if (holder != null) {
            return again(holder.number(), holder.fingerprint() == newMessage.fingerprint());
        }
        long window = whilePending ? 0 : state.settings.deduplicationMillis();
        var id = window == 0 ? null : newMessage.deduplicationId();
        var ids = state.deduplication;
        if (id != null) {
            ids.forget(step.millis() - window);
            long before = ids.find(id, step.millis() - window);
            if (before >= 0) {
                return again(ids.number(before), ids.fingerprint(before) == newMessage.fingerprint());
            }
        }
        if (state.sendingPaused) {
            return refused(SendOutcome.PAUSED);
        }
        if (blockedBy != null) {
            return refused(blockedBy);
        }
        int size = newMessage.payload().bytes().length;
        if (state.messages() >= state.messagesMax() || state.bytes + size > state.bytesMax()) {
            return refused(SendOutcome.QUEUE_FULL);
        }
        if (id != null) {
            if (ids.size() >= QueueLimits.DEDUPLICATION_IDS_MAX) {
                return refused(SendOutcome.IDS_EXHAUSTED);
            }
            ids.add(id, number, newMessage.fingerprint(), step.millis());
        }
        long pendingKey = pendingId == null ? 0 : state.pendingIds.add(pendingId, number, newMessage.fingerprint());
        lifecycle.add(
                step, number, newMessage, new MessageExtras(state.revised ? newMessage.ttlMillis() : 0, pendingKey));
        return new Acceptance(SendOutcome.SENT, number);
    }

    private Acceptance again(long number, boolean same) {
        if (!same) {
            return refused(SendOutcome.ID_REUSED);
        }
        state.shardCounters.duplicates++;
        return new Acceptance(SendOutcome.DUPLICATE, number);
    }

    private Acceptance refused(SendOutcome fate) {
        state.shardCounters.refused++;
        return new Acceptance(fate, 0);
    }
}
