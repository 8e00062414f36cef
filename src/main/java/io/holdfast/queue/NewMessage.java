package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.core.Text;
import org.jspecify.annotations.Nullable;

/**
 * A message to send.
 *
 * @param group messages of one group are received one batch at a time, in the order they were sent; null for a message
 *     without ordering
 * @param deduplicationId a second message with this id within the queue's deduplication window is dropped as a
 *     duplicate; null for no deduplication
 * @param fingerprint hash of the message, so that a different message under the same deduplication id is rejected
 * @param priority 0 to 9, higher ones first; in a group, it applies only within that group
 * @param delayMillis for how long the message cannot be received
 * @param ttlMillis time to live, counted from when the message can be received; 0 for the queue's setting
 * @param payload body, content type and attributes; opaque to the state machine
 */
public record NewMessage(
        @Nullable String group,
        @Nullable String deduplicationId,
        long fingerprint,
        int priority,
        long delayMillis,
        long ttlMillis,
        Payload payload)
        implements FeatureBound {

    public NewMessage {
        QueueLimits.checkGroup(group);
        if (deduplicationId != null) {
            Bounds.check(
                    "the length of a deduplication id",
                    deduplicationId.length(),
                    1,
                    QueueLimits.DEDUPLICATION_ID_LENGTH_MAX);
            Text.check("a deduplication id", deduplicationId);
        }
        Bounds.check("priority", priority, 0, QueueLimits.PRIORITY_MAX);
        Bounds.checkMillis("delay", delayMillis, 0, QueueLimits.DELAY_MILLIS_MAX);
        Bounds.checkMillis("ttl", ttlMillis, 0, QueueLimits.TTL_MILLIS_MAX);
        Bounds.check("the size of a message", payload.bytes().length, 0, QueueLimits.PAYLOAD_BYTES_MAX);
    }

    /** Whether the message is meant to overtake others of its group, which requires unordered groups. */
    public boolean hasPriorityInGroup() {
        return group != null && priority != 0;
    }

    @Override
    public int featureLevel() {
        return hasPriorityInGroup() ? ISOLATION : FIRST;
    }

    public NewMessage withoutPriority() {
        return new NewMessage(group, deduplicationId, fingerprint, 0, delayMillis, ttlMillis, payload);
    }

    public NewMessage withTtl(long millis) {
        return new NewMessage(group, deduplicationId, fingerprint, priority, delayMillis, millis, payload);
    }
}
