package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.FanOutCommand;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Since;
import java.util.Collection;
import java.util.List;

/**
 * Adds each message to all matching subscriptions of a topic, or to none.
 *
 * @param subscriptions the number of matching subscriptions that the proposing node knows; only for {@link
 *     #copiedBytes}
 * @param withoutRoom the queues that must skip the messages. The leader decides this, because replicas differ in memory
 *     and disk space
 */
public record PublishCommand(
        TopicName topic,
        List<Entry> messages,
        int subscriptions,
        @Since(FeatureBound.ISOLATION) List<QueueName> withoutRoom)
        implements MessagingCommand, FanOutCommand {

    /** The cost of storing a copy, besides its payload. */
    private static final int COPY_OVERHEAD_BYTES = 1_024;

    /** @param neverExpires whether the message is exempt from each queue's default time to live */
    public record Entry(String subject, NewMessage message, boolean neverExpires) implements FeatureBound {

        @Override
        public int featureLevel() {
            return Subject.featureLevel(subject);
        }

        public int size() {
            return message.payload().bytes().length;
        }
    }

    public PublishCommand(TopicName topic, List<Entry> messages, int subscriptions) {
        this(topic, messages, subscriptions, List.of());
    }

    public PublishCommand {
        withoutRoom = List.copyOf(withoutRoom);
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

    /** The distinct subjects of the messages. */
    public static List<Subject> subjects(List<Entry> messages) {
        return messages.stream()
                .map(Entry::subject)
                .distinct()
                .map(Subject::new)
                .toList();
    }

    @Override
    public PublishCommand skipping(Collection<LimitConsumer> subscribers) {
        var queues = subscribers.stream().map(queue -> new QueueName(queue.name()));
        return new PublishCommand(topic, messages, subscriptions, queues.toList());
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
}
