package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.ResourceCounter;
import java.util.List;

/**
 * Adds each message to all matching subscriptions of a topic, or to none.
 *
 * @param subscriptions the number of subscriptions that the proposing node knows; only for {@link #copiedBytes}
 */
public record PublishCommand(TopicName topic, List<Entry> messages, int subscriptions) implements MessagingCommand {

    /** The cost of storing a copy, besides its payload. */
    private static final int COPY_OVERHEAD_BYTES = 1_024;

    /** @param neverExpires whether the message is exempt from each queue's default time to live */
    public record Entry(String subject, NewMessage message, boolean neverExpires) {

        public Entry {
            Subject.check(subject);
        }

        public int size() {
            return message.payload().bytes().length;
        }
    }

    public PublishCommand {
        messages = List.copyOf(messages);
        Bounds.check("the number of messages", messages.size(), 1, QueueLimits.BATCH_MAX);
        Bounds.check("the size of all messages", size(messages), 0, QueueLimits.SEND_BYTES_MAX);
    }

    public static long size(List<Entry> messages) {
        long bytes = 0;
        for (var entry : messages) {
            bytes += entry.size();
        }
        return bytes;
    }

    @Override
    public boolean needsRoom() {
        return true;
    }

    @Override
    public long copiedBytes() {
        return Math.min(
                QueueLimits.COPY_BYTES_MAX,
                subscriptions * (size(messages) + (long) messages.size() * COPY_OVERHEAD_BYTES));
    }

    @Override
    public void countResources(ResourceCounter counter) {
        counter.count(ResourceCounter.Kind.QUEUE, topic, "");
    }
}
