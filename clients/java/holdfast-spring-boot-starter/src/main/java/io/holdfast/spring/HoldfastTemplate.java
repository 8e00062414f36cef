package io.holdfast.spring;

import io.holdfast.client.Content;
import io.holdfast.client.HoldfastLock;
import io.holdfast.client.Message;
import java.util.Collection;
import java.util.List;

/**
 * Sends objects to queues and provides locks, using the application's JSON mapper and name prefixes. The auto-configured
 * implementation is thread-safe.
 *
 * <p>A {@code String} is sent as plain text, a {@code byte[]} as binary data, and a {@link Content} or {@link Message}
 * unchanged. Any other object is sent as JSON. Sending does not take part in transactions.
 */
public interface HoldfastTemplate {

    /**
     * Sends one message.
     *
     * @return the message ID
     * @throws IllegalArgumentException if the body is null or cannot be written as JSON
     */
    String send(String queue, Object body);

    /**
     * Sends up to 100 messages in one request.
     *
     * @return the message IDs, in iteration order
     * @throws IllegalArgumentException if there are too many bodies or one cannot be converted; nothing is sent
     * @throws io.holdfast.client.BatchException if individual messages were rejected
     */
    List<String> sendAll(String queue, Collection<?> bodies);

    /** Converts a body to a message, so that options such as a group or a delay can be set before it is sent. */
    Message message(Object body);

    /** Returns the lock with the given name, prefixed with {@code holdfast.client.name-prefix}. */
    HoldfastLock lock(String name);
}
