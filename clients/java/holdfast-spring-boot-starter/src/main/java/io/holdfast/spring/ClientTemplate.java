package io.holdfast.spring;

import io.holdfast.client.HoldfastLock;
import io.holdfast.client.Locks;
import io.holdfast.client.Message;
import io.holdfast.client.MessageQueue;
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
    private final TransactionWarning earlySend = new TransactionWarning(
            "A message was sent to {} inside a transaction, so it can arrive before the commit or despite a rollback;"
                    + " use HoldfastTemplate.sendAfterCommit or an outbox");
    private final TransactionWarning earlyPublication = new TransactionWarning(
            "A message was published to {} inside a transaction; use HoldfastTemplate.publishAfterCommit or an outbox");

    ClientTemplate(QueueResolver queues, MessageMapper mapper, Locks locks, String lockPrefix) {
        this.queues = queues;
        this.mapper = mapper;
        this.locks = locks;
        this.lockPrefix = lockPrefix;
    }

    @Override
    public String send(String queue, Object body) {
        return open(queue).send(message(body));
    }

    @Override
    public List<String> sendAll(String queue, Collection<?> bodies) {
        return open(queue).sendAll(bodies.stream().map(this::message).toList());
    }

    @Override
    public Topic topic(String name) {
        return queues.openTopic(name);
    }

    @Override
    public Publication publish(String topic, String subject, Object body) {
        earlyPublication.report(topic);
        return HoldfastTemplate.super.publish(topic, subject, body);
    }

    private MessageQueue open(String name) {
        earlySend.report(name);
        return queues.open(name);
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
