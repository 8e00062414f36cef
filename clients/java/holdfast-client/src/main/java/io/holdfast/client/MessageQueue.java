package io.holdfast.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** A message queue. Each message is delivered to one consumer at a time, and is redelivered until acknowledged. */
public final class MessageQueue {

    /** The maximum number of messages in a batch. */
    public static final int BATCH_MAX = 100;

    private static final Duration POLL_MAX = Duration.ofSeconds(20);

    private final ClusterClient cluster;
    final BackgroundTasks background;
    private final SendInterceptor interceptor;
    private final String name;
    private final Guard guard;

    MessageQueue(
            ClusterClient cluster, BackgroundTasks background, SendInterceptor interceptor, String name, Guard guard) {
        this.cluster = cluster;
        this.background = background;
        this.interceptor = interceptor;
        this.name = name;
        this.guard = guard;
    }

    /** Returns the name of the queue. */
    public String name() {
        return name;
    }

    /** Returns a view of this queue whose sends, receives and settlements fail once the guard's lock is lost. */
    public MessageQueue guardedBy(Guard guard) {
        return new MessageQueue(cluster, background, interceptor, name, guard);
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
        return interceptor.send(this, message, this::post);
    }

    private String post(Message message) {
        var request = message.toRequest(Request.path("queues", name, "messages"));
        return cluster.send(request.guardedBy(guard)).json().text("id");
    }

    /** Sends a message without options, and returns its id. */
    public String send(Content body) {
        return send(Message.of(body));
    }

    /**
     * Sends up to {@value #BATCH_MAX} messages in one request. Each message is accepted or rejected individually.
     *
     * @return the ids, in the order of the messages
     * @throws BatchException if some messages were not accepted
     */
    public List<String> sendAll(List<Message> messages) {
        if (messages.size() > BATCH_MAX) {
            throw new IllegalArgumentException(
                    "a batch must have at most " + BATCH_MAX + " messages, but has " + messages.size() + "; split it");
        }
        return messages.isEmpty() ? List.of() : interceptor.sendAll(this, messages, this::postAll);
    }

    private List<String> postAll(List<Message> messages) {
        var items = messages.stream().map(Message::toBatchItem).toList();
        var request = Request.post(Request.path("queues", name, "messages", "batch"), Map.of("messages", items));
        var batch = Batch.send(
                cluster, request, cluster.limit, sent -> send(sent).json().objects("messages"));
        return batch.requireSuccess().stream().map(result -> result.text("id")).toList();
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
        var deadline = Wait.of(Objects.requireNonNull(wait, "wait"));
        var pollTime = new AtomicReference<Duration>();
        do {
            var reply = cluster.poll(
                    () -> receiveRequest(max, pollTime.updateAndGet(last -> deadline.remaining(POLL_MAX))), deadline);
            if (reply.status() != 204) {
                var messages = new ArrayList<ReceivedMessage>();
                reply.json().objects("messages").forEach(message -> messages.add(new ReceivedMessage(this, message)));
                return messages;
            }
        } while (pollTime.get().equals(POLL_MAX) && !deadline.isOver());
        return List.of();
    }

    /** Without an idempotency key, the server requeues undelivered messages at once and does not count the attempt. */
    private Request receiveRequest(int max, Duration wait) {
        return Request.post(Request.path("queues", name, "receive"), Map.of("max", max, "wait", Request.duration(wait)))
                .guardedBy(guard)
                .withoutIdempotencyKey()
                .held(wait);
    }

    /**
     * Acknowledges up to 100 messages of this queue in one request.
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
        if (byReceipt.isEmpty()) {
            return stale;
        }
        var reply = cluster.send(
                Request.post(Request.path("queues", name, "settle"), Map.of("acks", List.copyOf(byReceipt.keySet())))
                        .guardedBy(guard));
        for (var outcome : reply.json().objects("outcomes")) {
            var message = byReceipt.get(outcome.text("receipt"));
            switch (outcome.text("outcome")) {
                case "done", "already" -> message.markSettled();
                case "stale" -> stale.add(message);
                default -> acknowledge(message, stale); // its shard was unavailable
            }
        }
        return stale;
    }

    private static void acknowledge(ReceivedMessage message, List<ReceivedMessage> stale) {
        try {
            message.acknowledge();
        } catch (HoldfastException e) {
            if (!e.code().equals("stale-receipt")) {
                throw e;
            }
            stale.add(message);
        }
    }

    Reply send(Request request) {
        return cluster.send(request.guardedBy(guard));
    }

    @Override
    public String toString() {
        return "MessageQueue[" + name + "]";
    }
}
