package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A message queue. Each message is delivered to one consumer at a time, and is redelivered until acknowledged.
 *
 * <p>Concurrent calls of one client share requests, unless they are guarded. Each call keeps its own result.
 */
public final class MessageQueue {

    /** The maximum number of messages in one request. */
    public static final int BATCH_MAX = 100;

    private static final System.Logger LOG = System.getLogger(MessageQueue.class.getName());

    final BackgroundTasks background;
    final Queues queues;
    private final Queues.Shared shared;
    private final QueueEndpoint endpoint;
    private final ClusterClient cluster;
    private final SendInterceptor interceptor;
    private final String name;

    /** A guard applies to a whole request and can fail at only some of its shards, so guarded calls share none. */
    private final boolean isGuarded;

    MessageQueue(Queues.Shared shared, Queues queues, Guard guard) {
        this.shared = shared;
        this.queues = queues;
        background = queues.background;
        interceptor = queues.interceptor;
        cluster = shared.endpoint().cluster();
        name = shared.endpoint().name();
        endpoint = new QueueEndpoint(cluster, name, guard);
        isGuarded = guard != null;
    }

    /** Returns the name of the queue. */
    public String name() {
        return name;
    }

    /** Returns a view of this queue whose sends, receives and settlements fail once the guard's lock is lost. */
    public MessageQueue guardedBy(Guard guard) {
        return new MessageQueue(shared, queues, guard);
    }

    /** Creates the queue if it does not exist, and returns whether it did. An existing queue keeps its settings. */
    public boolean createIfMissing(QueueSettings settings) {
        return createIfMissing(settings.values.members());
    }

    /** Like {@link #createIfMissing(QueueSettings)}, with the settings named as in the HTTP API. */
    public boolean createIfMissing(Map<String, ?> settings) {
        var request = Request.put(Request.path("queues", name), settings).header("If-None-Match", "*");
        return cluster.send(request.accepting(412)).status() != 412;
    }

    /** Creates the queue or replaces its settings. Those not given revert to their defaults, except for the shards. */
    public void define(QueueSettings settings) {
        cluster.send(Request.put(Request.path("queues", name), settings.values.members()));
    }

    /**
     * Sends a message. When this method returns, a majority of the nodes has stored it on disk.
     *
     * @return the id of the message; for a duplicate, the id of the original
     */
    public String send(Message message) {
        return interceptor.send(this, message, isGuarded ? endpoint::send : shared.sends()::send);
    }

    /**
     * Checks a message that will be sent later against the limits on its body, options and attributes. Only a body of
     * more than 256 KiB needs a request; if that request fails, the size is assumed to be acceptable.
     *
     * @throws IllegalArgumentException if the cluster would reject the message
     */
    public void validate(Message message) {
        queues.limits.check(message, endpoint);
    }

    /** Sends a message without options, and returns its id. */
    public String send(Content body) {
        return send(Message.of(body));
    }

    /**
     * Sends any number of messages, in consecutive requests of up to {@value #BATCH_MAX} messages and about 512 KiB. Each
     * message is accepted or rejected individually. While the queue is full, messages are retried for one request limit
     * in total. If a valid message fails, so do the later ones of its group. Resending the failed messages therefore
     * preserves the order.
     *
     * @return the ids, in the order of the messages
     * @throws BatchException if some messages were not accepted
     */
    public List<String> sendAll(List<Message> messages) {
        var bulk = new BulkSend<>(endpoint);
        var ids = new ArrayList<String>();
        BatchParts.of(messages, BATCH_MAX, Message::size)
                .send(part -> ids.addAll(interceptor.sendAll(this, part, bulk::send)));
        return Collections.unmodifiableList(ids);
    }

    /**
     * Receives the available messages, waiting if there are none. If the thread is interrupted, messages that the node
     * could not deliver become available to other consumers immediately.
     *
     * @param max the maximum number of messages, from 1 to 100
     * @param wait the maximum time to wait for the first message
     * @return the messages, or an empty list if the wait timed out
     */
    public List<ReceivedMessage> receive(int max, Duration wait) throws InterruptedException {
        return acknowledgeAndReceive(List.of(), max, wait);
    }

    /**
     * Acknowledges messages and {@linkplain #receive receives} the next ones, normally in one request. The
     * acknowledgements take effect before the wait begins.
     *
     * <p>When this method returns or throws, {@link ReceivedMessage#isSettled()} is true for the messages that are known
     * to be acknowledged. Any other message has been redelivered, or will be unless it is acknowledged again.
     *
     * @param done messages of this queue; may be empty
     * @param max the maximum number of messages, from 1 to 100
     * @param wait the maximum time to wait for the first message
     * @return the next messages, or an empty list if the wait timed out
     */
    public List<ReceivedMessage> acknowledgeAndReceive(List<ReceivedMessage> done, int max, Duration wait)
            throws InterruptedException {
        Objects.requireNonNull(wait, "wait");
        var unsent = List.copyOf(done);
        unsent.forEach(ReceivedMessage::stopRenewal);
        if (unsent.size() > BATCH_MAX
                || (!unsent.isEmpty() && !shared.receives().mayCombine())) {
            acknowledge(unsent);
            unsent = List.of();
        }
        var receiver = new Receiver(unsent, max, Wait.of(wait));
        var received = isGuarded
                ? endpoint.receive(receiver, receiver.deadline)
                : shared.receives().receive(receiver);
        try {
            acknowledge(receiver.undecided());
        } catch (HoldfastException e) { // the caller must still get the received messages
            LOG.log(Level.WARNING, "messages of " + name + " could not be acknowledged: " + e.getMessage());
        }
        var messages = new ArrayList<ReceivedMessage>();
        received.forEach(message -> messages.add(new ReceivedMessage(this, message, receiver.sentNanos)));
        return messages;
    }

    /**
     * Acknowledges messages of this queue, up to {@value #BATCH_MAX} in each request.
     *
     * @return the messages that could not be acknowledged because they have been redelivered
     */
    public List<ReceivedMessage> acknowledge(Collection<ReceivedMessage> messages) {
        var byReceipt = new LinkedHashMap<String, ReceivedMessage>();
        for (var message : messages) {
            message.stopRenewal();
            byReceipt.put(message.receipt(), message);
        }
        var stale = new ArrayList<ReceivedMessage>();
        if (byReceipt.size() <= 1) {
            byReceipt.values().forEach(message -> acknowledge(message, stale));
            return stale;
        }
        for (var receipts :
                BatchParts.of(byReceipt.keySet(), BATCH_MAX, String::length).parts()) {
            acknowledge(receipts, byReceipt, stale);
        }
        return stale;
    }

    private void acknowledge(
            List<String> receipts, Map<String, ReceivedMessage> byReceipt, List<ReceivedMessage> stale) {
        var reply = endpoint.send(
                Request.post(endpoint.path("/settle"), Map.of("acks", receipts)).inBulkhead("settlements"));
        for (var outcome : reply.json().objects("outcomes")) {
            var message = byReceipt.get(outcome.text("receipt"));
            switch (outcome.text("outcome")) {
                case "done", "already" -> message.markSettled();
                case "stale" -> stale.add(message);
                default -> acknowledge(message, stale); // its shard was unavailable
            }
        }
    }

    private void acknowledge(ReceivedMessage message, List<ReceivedMessage> stale) {
        try {
            settle(new Settlement(Settlement.Kind.ACKNOWLEDGE, message.receipt(), Map.of()));
            message.markSettled();
        } catch (HoldfastException e) {
            if (!e.code().equals("stale-receipt")) {
                throw e;
            }
            stale.add(message);
        }
    }

    void settle(Settlement settlement) {
        if (isGuarded) {
            endpoint.settle(settlement);
        } else {
            shared.settlements().settle(settlement);
        }
    }

    @Override
    public String toString() {
        return "MessageQueue[" + name + "]";
    }
}
