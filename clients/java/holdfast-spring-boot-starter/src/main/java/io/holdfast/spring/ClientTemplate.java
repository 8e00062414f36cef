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
    private final TransactionWarning earlySend = new TransactionWarning(
            "A message was sent to {} inside a transaction, so it can arrive before the commit or despite a rollback;"
                    + " unless the caller is the relay of an outbox, use HoldfastTemplate.sendAfterCommit or an outbox");
    private final TransactionWarning earlyPublication = new TransactionWarning(
            "A message was published to {} inside a transaction; unless the caller is the relay of an outbox,"
                    + " use HoldfastTemplate.publishAfterCommit or an outbox");

    ClientTemplate(QueueResolver queues, MessageMapper mapper, Locks locks, String lockPrefix) {
        this.queues = queues;
        this.mapper = mapper;
        this.locks = locks;
        this.lockPrefix = lockPrefix;
    }

    @Override
    public String send(String queue, Object body) {
        var message = message(body);
        earlySend.report(queue);
        return queues.send(queue, target -> target.send(message));
    }

    @Override
    public List<String> sendAll(String queue, Collection<?> bodies) {
        var messages = bodies.stream().map(this::message).toList();
        earlySend.report(queue);
        return queues.send(queue, target -> target.sendAll(messages));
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
                all -> sendAll(queue, all),
                queues.requestLimit());
    }

    @Override
    public Topic topic(String name) {
        return queues.openTopic(name);
    }

    @Override
    public Publication publish(String topic, String subject, Object body) {
        earlyPublication.report(topic);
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
