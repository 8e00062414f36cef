package io.holdfast.spring;

import io.holdfast.client.Content;
import io.holdfast.client.HoldfastLock;
import io.holdfast.client.LockMode;
import io.holdfast.client.Message;
import io.holdfast.client.Publication;
import io.holdfast.client.Topic;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.LongFunction;
import org.springframework.util.Assert;

/**
 * Sends objects to queues and topics and provides locks, using the application's JSON mapper and name prefixes. The
 * auto-configured implementation is thread-safe.
 *
 * <p>A {@code String} is sent as plain text, a {@code byte[]} as binary data, and a {@link Content} or {@link Message}
 * unchanged. Spring's {@code Message} is sent as its payload, with its headers as attributes. Any other object is sent as
 * JSON.
 */
public interface HoldfastTemplate {

    /**
     * Sends one message.
     *
     * @return the message ID
     * @throws IllegalArgumentException if the body is null or cannot be written as JSON
     * @throws IllegalStateException in a read-write transaction; use {@link #sendAfterCommit} or {@link #sendNow}
     */
    String send(String queue, Object body);

    /** Like {@link #send}, but also in a transaction, whose rollback does not recall the message. */
    default String sendNow(String queue, Object body) {
        return send(queue, body);
    }

    /**
     * Sends any number of messages, in as many requests as they need.
     *
     * @return the message IDs, in iteration order
     * @throws IllegalArgumentException if a body cannot be converted; nothing is sent
     * @throws io.holdfast.client.BatchException if individual messages were rejected
     * @throws IllegalStateException in a read-write transaction; use {@link #sendAllAfterCommit} or {@link #sendAllNow}
     */
    List<String> sendAll(String queue, Collection<?> bodies);

    /** Like {@link #sendAll}, but also in a transaction, whose rollback does not recall the messages. */
    default List<String> sendAllNow(String queue, Collection<?> bodies) {
        return sendAll(queue, bodies);
    }

    /**
     * Sends a message after the current transaction has committed, or immediately if there is none. A rollback discards
     * the message. It is lost if the process dies after the commit or the send then fails, which is only logged.
     *
     * @throws IllegalArgumentException if the body is null or cannot be written as JSON, or the message exceeds a limit
     * @throws IllegalStateException if the caller has joined a transaction that has already completed
     */
    default void sendAfterCommit(String queue, Object body) {
        if (Transactions.isActive()) {
            sendAllAfterCommit(queue, Collections.singleton(body));
        } else {
            send(queue, body);
        }
    }

    /** Sends any number of messages like {@link #sendAfterCommit}. The bodies are converted immediately. */
    default void sendAllAfterCommit(String queue, Collection<?> bodies) {
        if (Transactions.isActive()) {
            Assert.hasText(queue, "the queue name must not be empty");
            DeferredSends.add(
                    new DeferredSends.Target(this, queue, false),
                    bodies.stream().map(this::message).toList(),
                    messages -> sendAll(queue, messages),
                    null);
        } else {
            sendAll(queue, bodies);
        }
    }

    /**
     * Returns the topic with the given name, prefixed with {@code holdfast.client.queue-prefix}.
     *
     * @throws UnsupportedOperationException if an application's own implementation does not override this method
     * @throws IllegalStateException in a read-write transaction; use {@link #publishAfterCommit} or {@link #publishNow}
     */
    default Topic topic(String name) {
        throw new UnsupportedOperationException(getClass().getName() + " must implement topic for publishing");
    }

    /**
     * Publishes one message. The topic must have a subscription.
     *
     * @throws IllegalStateException in a read-write transaction; use {@link #publishAfterCommit} or {@link #publishNow}
     */
    default Publication publish(String topic, String subject, Object body) {
        return topic(topic).publish(message(body).subject(subject));
    }

    /** Like {@link #publish}, but also in a transaction, whose rollback does not recall the message. */
    default Publication publishNow(String topic, String subject, Object body) {
        return publish(topic, subject, body);
    }

    /** Publishes a message after the current transaction has committed, like {@link #sendAfterCommit}. */
    default void publishAfterCommit(String topic, String subject, Object body) {
        if (Transactions.isActive()) {
            Assert.hasText(topic, "the topic name must not be empty");
            DeferredSends.add(
                    new DeferredSends.Target(this, topic, true),
                    List.of(message(body).subject(subject)),
                    messages -> topic(topic).publishAll(messages),
                    null);
        } else {
            publish(topic, subject, body);
        }
    }

    /** Converts a body to a message, so that options such as a group or a delay can be set before it is sent. */
    Message message(Object body);

    /**
     * Returns the lock with the given name, prefixed with {@code holdfast.client.name-prefix}. If it is unlocked in a
     * read-write transaction, it is held until that completes.
     */
    HoldfastLock lock(String name);

    /**
     * Returns the shared counterpart of {@link #lock}.
     *
     * @throws UnsupportedOperationException if an application's own implementation does not override this method
     */
    default HoldfastLock readLock(String name) {
        throw new UnsupportedOperationException(getClass().getName() + " must implement readLock for shared locks");
    }

    /** Runs an action under an exclusive lock; see {@link #withLock(String, LockMode, Duration, LongFunction)}. */
    default <T> T withLock(String name, Duration wait, LongFunction<T> action) {
        return withLock(name, LockMode.X, wait, action);
    }

    /**
     * Runs an action like a {@link WithLock} method, and returns its result.
     *
     * @param mode {@link LockMode#X} or {@link LockMode#S}
     * @param action receives the fencing token
     * @throws io.holdfast.client.LockHeldException if the wait timed out
     */
    default <T> T withLock(String name, LockMode mode, Duration wait, LongFunction<T> action) {
        Assert.hasText(name, "the lock name must not be empty");
        boolean isShared = LockScope.isShared(mode);
        try (var scope = LockScope.enter(List.of(name), key -> MockedTemplates.lock(this, key, isShared), wait)) {
            return scope.requireComplete(action.apply(scope.token()));
        }
    }

    /** Acquires an exclusive lock; see {@link #lockForTransaction(String, LockMode, Duration)}. */
    default long lockForTransaction(String name, Duration wait) {
        return lockForTransaction(name, LockMode.X, wait);
    }

    /**
     * Acquires a lock until the current transaction completes. The transaction is rolled back if the lock is known to be
     * lost before the commit.
     *
     * @param mode {@link LockMode#X} or {@link LockMode#S}
     * @return the fencing token
     * @throws IllegalStateException if no transaction is active
     * @throws io.holdfast.client.LockHeldException if the wait timed out
     */
    default long lockForTransaction(String name, LockMode mode, Duration wait) {
        Assert.state(Transactions.isActive(), "no transaction is active; add @Transactional, or use withLock");
        return withLock(name, mode, wait, token -> token);
    }
}
