package io.holdfast.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one queue, each for a single caller.
 *
 * @param consumer the name under which this client receives
 * @param visibility the visibility timeout of its receives, or null for that of the queue
 * @param guard the precondition of every request, or null
 */
record QueueEndpoint(
        ClusterClient cluster,
        String name,
        String consumer,
        @Nullable Duration visibility,
        Guard guard) implements Destination<String> {

    private static final Duration POLL_MAX = Duration.ofSeconds(20);

    String path(String operation) {
        return Request.path("queues", name) + operation;
    }

    Reply send(Request request) {
        return cluster.send(request.guardedBy(guard));
    }

    @Override
    public Request request(Message message) {
        return message.toRequest(path("/messages")).guardedBy(guard);
    }

    @Override
    public String result(JsonObject accepted) {
        return accepted.requiredText("id");
    }

    @Override
    public Request batchRequest(List<Message> messages) {
        var items = messages.stream().map(Message::toBatchItem).toList();
        return Request.post(path("/messages/batch"), Map.of("messages", items)).guardedBy(guard);
    }

    @Override
    public List<JsonObject> definitions(Duration limit) {
        return List.of(cluster.send(Request.get(path("")).within(limit)).json());
    }

    Optional<MessageStatus> peek(String id) {
        var reply = cluster.send(
                Request.get(Request.path("queues", name, "messages", id)).accepting(404));
        if (reply.status() != 404) {
            return Optional.of(MessageStatus.of(reply.json()));
        }
        // An unknown queue must not look like an acknowledged message.
        if (!reply.problem().code().equals("message-unknown")) {
            throw reply.problem();
        }
        return Optional.empty();
    }

    void settle(Settlement settlement) {
        send(settlement.toRequest(path("/receipts/")).inBulkhead("settlements"));
    }

    void release(JsonObject message) {
        settle(new Settlement(Settlement.Kind.RELEASE, message.text("receipt"), Map.of()));
    }

    /** Makes one attempt to extend messages of one shard, and returns their outcomes. */
    List<String> extend(String shard, List<Settlement> extensions, UnaryOperator<Request> attempt) {
        boolean isSingle = extensions.size() == 1;
        var request = isSingle ? extensions.get(0).toRequest(path("/receipts/")) : settleRequest(extensions);
        try {
            var reply = send(attempt.apply(request.inBulkhead("extensions/" + shard)));
            return isSingle ? List.of("done") : outcomes(reply);
        } catch (HoldfastException e) {
            if (!e.code().equals("stale-receipt")) {
                throw e;
            }
            return List.of("stale");
        }
    }

    static List<String> outcomes(Reply reply) {
        return reply.json().objects("outcomes").stream()
                .map(outcome -> outcome.text("outcome"))
                .toList();
    }

    /** Returns a request for up to {@value MessageQueue#BATCH_MAX} settlements, whose outcomes are ordered by kind. */
    Request settleRequest(List<Settlement> settlements) {
        var lists = new LinkedHashMap<String, List<Object>>();
        for (var settlement : settlements) {
            lists.computeIfAbsent(settlement.kind().list, list -> new ArrayList<>())
                    .add(settlement.toBatchItem());
        }
        return Request.post(path("/settle"), lists).guardedBy(guard).inBulkhead("settlements");
    }

    /** Sends the receiver's acknowledgements, and receives messages. The node waits for them until {@code polling} ends. */
    List<JsonObject> receive(Receiver receiver, Wait polling, AtomicLong skipped, Consumer<ReceiveAttempts> onUncertain)
            throws InterruptedException {
        while (true) {
            boolean isLast = polling.remainingNanos() <= POLL_MAX.toNanos();
            var attempts = new ReceiveAttempts(receiver.isPrefetch(), skipped, () -> {
                var time = polling.remaining(POLL_MAX);
                var options = receiver.purpose == Receiver.Purpose.PREFETCHING_SINGLE
                        ? Map.of("max", receiver.max, "wait", Request.duration(time), "onePerGroup", true)
                        : Map.of("max", receiver.max, "wait", Request.duration(time));
                return receiveRequest(receiver.receipts(), options).held(time);
            });
            receiver.sentNanos = System.nanoTime();
            var response = attempts.send(cluster, receiver.deadline, onUncertain);
            receiver.onAcknowledged(response.objects("outcomes"));
            var messages = response.objects("messages");
            // The response names only the code of a failed receive. A plain receive retries it or reports it in full.
            boolean hasFailed = !response.text("receiveCode").isEmpty();
            boolean hasWaited = (isLast && !attempts.isRetry()) || polling.isOver();
            if (!messages.isEmpty() || (!hasFailed && hasWaited)) {
                return messages;
            }
        }
    }

    Request receiveRequest(List<String> acknowledged, Map<String, ?> limits) {
        var options = new LinkedHashMap<String, Object>(limits);
        options.put("consumer", consumer);
        if (visibility != null) {
            options.put("visibility", Request.duration(visibility));
        }
        var request = acknowledged.isEmpty()
                ? Request.post(path("/receive"), options)
                : Request.post(path("/settle"), Map.of("acks", acknowledged, "receive", options));
        return request.guardedBy(guard).inBulkhead("receives");
    }
}
