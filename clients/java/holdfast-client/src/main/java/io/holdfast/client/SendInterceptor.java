package io.holdfast.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** Intercepts messages as they are sent, for example to record metrics or to add tracing attributes. */
@FunctionalInterface
public interface SendInterceptor {

    /**
     * Sends the message, or a modified copy of it.
     *
     * @param send sends a message and returns its id
     * @return the id of the message
     */
    String send(MessageQueue queue, Message message, Function<Message, String> send);

    /**
     * Sends a batch of messages, or modified copies of them. The default implementation nests one call of {@link #send}
     * per message around the single request. Override it if {@code send} does not call its function exactly once.
     *
     * @param send sends a batch and returns its ids
     * @return the ids of the messages
     */
    default List<String> sendAll(
            MessageQueue queue, List<Message> messages, Function<List<Message>, List<String>> send) {
        return sendFrom(0, queue, new ArrayList<>(messages), send);
    }

    /**
     * Publishes one or more messages, or modified copies of them. By default they are published unchanged.
     *
     * @param publish publishes messages and returns their results
     */
    default List<Publication> publish(
            Topic topic, List<Message> messages, Function<List<Message>, List<Publication>> publish) {
        return publish.apply(messages);
    }

    private List<String> sendFrom(
            int index, MessageQueue queue, List<Message> batch, Function<List<Message>, List<String>> send) {
        if (index == batch.size()) {
            return send.apply(batch);
        }
        var ids = new ArrayList<String>();
        var isCalled = new AtomicBoolean();
        var id = send(queue, batch.get(index), message -> {
            if (isCalled.getAndSet(true)) {
                throw new IllegalStateException("an interceptor that resends messages must override sendAll");
            }
            batch.set(index, message);
            ids.addAll(sendFrom(index + 1, queue, batch, send));
            return ids.get(index);
        });
        if (ids.isEmpty()) {
            throw new IllegalStateException("an interceptor that drops messages or errors must override sendAll");
        }
        ids.set(index, id);
        return ids;
    }
}
