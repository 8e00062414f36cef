package io.holdfast.spring;

import io.holdfast.client.HoldfastLock;
import io.holdfast.client.Locks;
import io.holdfast.client.Message;
import io.holdfast.client.Publication;
import io.holdfast.client.Topic;
import java.util.Collection;
import java.util.List;
import org.springframework.util.Assert;

/** The auto-configured {@link HoldfastTemplate}. */
final class ClientTemplate implements HoldfastTemplate {

    private final QueueResolver queues;
    private final MessageMapper mapper;
    private final Locks locks;
    private final String lockPrefix;

    ClientTemplate(QueueResolver queues, MessageMapper mapper, Locks locks, String lockPrefix) {
        this.queues = queues;
        this.mapper = mapper;
        this.locks = locks;
        this.lockPrefix = lockPrefix;
    }

    @Override
    public String send(String queue, Object body) {
        requireNoTransaction("send", queue);
        return sendNow(queue, body);
    }

    @Override
    public String sendNow(String queue, Object body) {
        var message = message(body);
        return queues.send(queue, target -> target.send(message));
    }

    @Override
    public List<String> sendAll(String queue, Collection<?> bodies) {
        requireNoTransaction("sendAll", queue);
        return sendAllNow(queue, bodies);
    }

    @Override
    public List<String> sendAllNow(String queue, Collection<?> bodies) {
        var messages = bodies.stream().map(this::message).toList();
        return queues.send(queue, target -> target.sendAll(messages));
    }

    private static void requireNoTransaction(String method, String target) {
        Assert.state(
                !Transactions.mayWrite(),
                () -> "a message to " + target
                        + " would arrive before its transaction commits, or despite a rollback; use " + method
                        + "AfterCommit, or " + method + "Now if that is intended, as in the relay of an outbox");
    }

    @Override
    public void sendAllAfterCommit(String queue, Collection<?> bodies) {
        if (!Transactions.isActive()) {
            sendAll(queue, bodies);
            return;
        }
        var messages = bodies.stream().map(this::message).toList();
        messages.forEach(queues.resolve(queue)::validate);
        DeferredSends.add(
                new DeferredSends.Target(this, queue, false),
                messages,
                all -> sendAllNow(queue, all),
                queues.requestLimit());
    }

    @Override
    public Topic topic(String name) {
        requireNoTransaction("publish", name);
        return queues.openTopic(name);
    }

    @Override
    public Publication publish(String topic, String subject, Object body) {
        requireNoTransaction("publish", topic);
        return publishNow(topic, subject, body);
    }

    @Override
    public Publication publishNow(String topic, String subject, Object body) {
        var message = message(body).subject(subject);
        return queues.publish(topic, target -> target.publish(message));
    }

    @Override
    public void publishAfterCommit(String topic, String subject, Object body) {
        if (!Transactions.isActive()) {
            publish(topic, subject, body);
            return;
        }
        var message = message(body).subject(subject);
        queues.topic(topic).validate(message);
        DeferredSends.add(
                new DeferredSends.Target(this, topic, true),
                List.of(message),
                all -> queues.publish(topic, target -> target.publishAll(all)),
                queues.requestLimit());
    }

    @Override
    public Message message(Object body) {
        Assert.notNull(body, "the message body must not be null");
        return mapper.message(body);
    }

    @Override
    public HoldfastLock lock(String name) {
        return locks.lock(prefixed(name));
    }

    @Override
    public HoldfastLock readLock(String name) {
        return locks.readLock(prefixed(name));
    }

    private String prefixed(String name) {
        Assert.hasText(name, "the lock name must not be empty");
        return lockPrefix + name;
    }
}
