package io.holdfast.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * A name under which messages are published to the queues that subscribe to it. A message enters all matching queues or
 * none, and all of them get their messages in the same order.
 *
 * <p>Concurrent calls of one client share requests, unless they are guarded. Each call keeps its own result.
 */
public final class Topic {

    private final ClientContext context;
    private final Queues queues;
    private final TopicEndpoint endpoint;
    private final Function<Message, Publication> sender;

    Topic(ClientContext context, Queues queues, TopicEndpoint endpoint) {
        this.context = context;
        this.queues = queues;
        this.endpoint = endpoint;
        sender = endpoint.guard() == null ? queues.publications(endpoint)::send : endpoint::send;
    }

    /** Returns the name of the topic. */
    public String name() {
        return endpoint.name();
    }

    /** Returns a view that discards messages while there is no subscription, instead of throwing {@code topic-unknown}. */
    public Topic optional() {
        return new Topic(
                context,
                queues,
                new TopicEndpoint(context.cluster(), name(), true, endpoint.isMandatory(), endpoint.guard()));
    }

    /** Returns a view that throws {@code subject-unmatched} if no subscription matches, instead of discarding the message. */
    public Topic mandatory() {
        return new Topic(
                context,
                queues,
                new TopicEndpoint(context.cluster(), name(), endpoint.isOptional(), true, endpoint.guard()));
    }

    /** Returns a view of this topic whose publications fail once the guard's lock is lost. */
    public Topic guardedBy(Guard guard) {
        return new Topic(
                context,
                queues,
                new TopicEndpoint(context.cluster(), name(), endpoint.isOptional(), endpoint.isMandatory(), guard));
    }

    /** Publishes a message. When this method returns, a majority of the nodes has stored it on disk. */
    public Publication publish(Message message) {
        return queues.interceptor
                .publish(
                        this,
                        List.of(message),
                        messages -> messages.stream().map(sender).toList())
                .get(0);
    }

    /** Publishes a message that has a subject and no options. */
    public Publication publish(String subject, Content body) {
        return publish(Message.of(body).subject(subject));
    }

    /**
     * Publishes any number of messages, like {@link MessageQueue#sendAll}.
     *
     * @return the results, in the order of the messages
     * @throws BatchException if some messages were not accepted
     */
    public List<Publication> publishAll(List<Message> messages) {
        var bulk = new BulkSend<>(endpoint);
        var results = new ArrayList<Publication>();
        BatchParts.of(messages, MessageQueue.BATCH_MAX, endpoint.batchBytesMax(), Message::size)
                .send(part -> results.addAll(queues.interceptor.publish(this, part, bulk::send)));
        return Collections.unmodifiableList(results);
    }

    /**
     * Checks a message, like {@link MessageQueue#validate}. A priority within a group is refused if any subscription that
     * does not skip has ordered groups, whatever its patterns.
     */
    public void validate(Message message) {
        queues.limits.check(message, endpoint);
    }

    /**
     * Returns a durable subscription, after {@linkplain MessageQueue#createIfMissing(QueueSettings) creating its queue}
     * or adding the missing patterns.
     *
     * @throws HoldfastException with the code {@code setting-fixed} if the queue exists without this topic
     */
    public MessageQueue subscribe(String queue, QueueSettings settings) {
        if (!settings.topic().orElse(name()).equals(name())) {
            throw new IllegalArgumentException("the settings name another topic than " + name() + "; omit it");
        }
        var subscription = queues.get(queue);
        subscription.createIfMissing(settings.topic(name()));
        return subscription;
    }

    /**
     * Subscribes with a {@linkplain Holdfast#temporaryQueue temporary queue} whose prefix is the name of this topic.
     *
     * @param patterns see {@link QueueSettings#match}
     */
    public TemporaryQueue subscribeTemporarily(String... patterns) {
        return TemporaryQueue.create(
                context, queues, name(), QueueSettings.defaults().topic(name()).match(patterns));
    }

    @Override
    public String toString() {
        return "Topic[" + name() + "]";
    }
}
