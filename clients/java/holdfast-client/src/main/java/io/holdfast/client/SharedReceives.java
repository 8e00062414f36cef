package io.holdfast.client;

import io.holdfast.client.Coalescer.Admission;
import io.holdfast.client.Coalescer.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Receives messages for the threads of one client, without prefetching. Threads that want one message share a request
 * that does not wait and asks for one message per thread, each of another group. While the queue is empty, one thread
 * polls it and the others wait in an {@link IdleReceivers}.
 */
final class SharedReceives implements Coalescer.Operation<Receiver, List<JsonObject>> {

    /** After this problem, the callers wait as for an empty queue. Requests of their own would be refused too. */
    private static final String AT_LIMIT = "too-many-in-flight";

    /** How many publications a temporary queue has missed. */
    final AtomicLong skipped = new AtomicLong();

    private final QueueEndpoint endpoint;
    private final BackgroundTasks background;
    private final Coalescer<Receiver, List<JsonObject>> coalescer;
    private final UncertainReceives uncertain;
    private final IdleReceivers idle = new IdleReceivers();
    private final AtomicInteger receivers = new AtomicInteger();
    private final AtomicInteger acknowledgements = new AtomicInteger();

    SharedReceives(QueueEndpoint endpoint, BackgroundTasks background) {
        this.endpoint = endpoint;
        this.background = background;
        uncertain = new UncertainReceives(endpoint, background);
        coalescer = new Coalescer<>(this, background);
    }

    /**
     * Returns whether the next acknowledgement may be combined with a receive. The server prefers the shard of the
     * acknowledged messages for that receive, so an occasional plain receive must give the other shards their turn.
     * A receive that continues an earlier one cannot carry acknowledgements.
     */
    boolean mayCombine(int max, Receiver.Purpose purpose) {
        return !uncertain.hasOneFor(max, purpose)
                && (endpoint.cluster().hasOneShard(endpoint.name()) || acknowledgements.incrementAndGet() % 32 != 0);
    }

    List<JsonObject> receive(Receiver receiver) throws InterruptedException {
        try {
            boolean isAlone = receivers.incrementAndGet() == 1;
            var resumed = receiver.receipts().isEmpty() ? uncertain.resume(receiver) : List.<JsonObject>of();
            var messages = resumed.isEmpty() ? receive(receiver, isAlone) : resumed;
            if (!messages.isEmpty()) {
                idle.onMessage();
            }
            return messages;
        } finally {
            receivers.decrementAndGet();
            idle.ensurePoller();
        }
    }

    private List<JsonObject> receive(Receiver receiver, boolean isAlone) throws InterruptedException {
        if (endpoint.guard() != null) { // guarded calls share no request
            return poll(receiver, receiver.deadline);
        }
        for (boolean mayPoll = isAlone; ; mayPoll = true) {
            if (mayPoll && idle.tryBeginPoll()) {
                try {
                    return poll(receiver, receiver.deadline);
                } finally {
                    idle.endPoll();
                }
            }
            boolean isLast = receiver.deadline.isOver();
            var messages = receiveAvailable(receiver);
            if (!messages.isEmpty() || isLast) {
                return messages;
            }
            idle.await(receiver.deadline);
        }
    }

    private List<JsonObject> receiveAvailable(Receiver receiver) throws InterruptedException {
        receiver.deadline.checkInterrupt();
        if (receiver.max != 1 || receiver.isPrefetch()) {
            return sendAlone(receiver, receiver.deadline);
        }
        List<JsonObject> messages;
        do {
            messages = coalescer.call(receiver, receiver.deadline);
        } while (messages == null && receiver.deadline.isOver());
        return messages == null ? List.of() : messages;
    }

    @Override
    public List<JsonObject> sendAlone(Receiver receiver, Wait wait) throws InterruptedException {
        return poll(receiver, Wait.NONE);
    }

    private List<JsonObject> poll(Receiver receiver, Wait polling) throws InterruptedException {
        return endpoint.receive(receiver, polling, skipped, attempts -> uncertain.add(attempts, List.of(receiver)));
    }

    /** Completes a call with null if others got all messages of the response, which does not prove the queue empty. */
    @Override
    public void sendTogether(List<Call<Receiver, List<JsonObject>>> calls) throws InterruptedException {
        var receipts = calls.stream().map(call -> call.item.receipts()).toList();
        calls.forEach(call -> call.item.sentNanos = System.nanoTime());
        var response = request(calls, receipts.stream().flatMap(List::stream).toList());
        if (response == null) {
            return;
        }
        var outcomes = response.objects("outcomes");
        for (int index = 0, from = 0; index < calls.size(); index++) {
            int to = Math.min(from + receipts.get(index).size(), outcomes.size());
            calls.get(index).item.onAcknowledged(outcomes.subList(from, to));
            from = to;
        }
        if (response.text("receiveCode").isEmpty()) {
            distribute(response.objects("messages"), calls);
        } else if (response.text("receiveCode").equals(AT_LIMIT)) {
            calls.forEach(call -> call.complete(null));
        }
    }

    /** Returns the response, or null if each remaining caller has to send its own request. */
    private JsonObject request(List<Call<Receiver, List<JsonObject>>> calls, List<String> receipts)
            throws InterruptedException {
        var earliest = calls.stream()
                .map(call -> call.item.deadline)
                .filter(deadline -> !deadline.isZero())
                .min(Comparator.comparingLong(Wait::remainingNanos))
                .orElse(Wait.of(Duration.ZERO));
        var attempts = new ReceiveAttempts(
                false,
                skipped,
                () -> endpoint.receiveRequest(receipts, Map.of("max", calls.size(), "onePerGroup", true)));
        try {
            var callers = calls.stream().map(call -> call.item).toList();
            return attempts.send(endpoint.cluster(), earliest, unknown -> uncertain.add(unknown, callers));
        } catch (OutcomeUnknownException e) {
            throw e; // with a request of its own, a caller would have no room for the messages of this one
        } catch (ClusterUnavailableException e) {
            if (earliest.isZero() || !earliest.isOver()) {
                throw e;
            }
            calls.stream()
                    .filter(call -> !call.item.deadline.isZero() && call.item.deadline.isOver())
                    .forEach(call -> call.fail(e));
            if (e.getCause() instanceof HoldfastException problem
                    && problem.code().equals(AT_LIMIT)) {
                calls.forEach(call -> call.complete(null));
            }
        } catch (HoldfastException e) {
            if (e.code().equals("queue-paused")) {
                throw e;
            }
        }
        return null;
    }

    private void distribute(List<JsonObject> messages, List<Call<Receiver, List<JsonObject>>> calls) {
        var remaining = new ArrayList<>(messages);
        for (var call : calls) {
            if (remaining.isEmpty()) {
                call.complete(messages.isEmpty() ? messages : null);
            } else if (call.complete(List.of(remaining.getFirst()))) {
                remaining.removeFirst();
            }
        }
        for (var message : remaining) { // their callers were interrupted
            background.execute(() -> endpoint.release(message));
        }
    }

    @Override
    public Admission<Receiver> newBatch() {
        return new Admission<>() {
            private int weight;

            @Override
            public boolean tryAdd(Receiver receiver) {
                weight += Math.max(1, receiver.receipts().size());
                return weight <= MessageQueue.BATCH_MAX;
            }
        };
    }
}
