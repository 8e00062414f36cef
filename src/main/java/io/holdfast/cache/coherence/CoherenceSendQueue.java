package io.holdfast.cache.coherence;

import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of outgoing messages to each node. One batch per node is in flight; messages that arrive meanwhile share
 * the next one. Only refreshes are sent without waiting for the answer, so that they do not delay invalidations, for
 * which changes wait. Lost messages are not resent here; the home resends them as long as it needs an acknowledgement.
 */
final class CoherenceSendQueue implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CoherenceSendQueue.class);
    private static final int WAITING_MAX = 65_536;
    static final int BATCH_MAX = 1_024;
    /** Batches of refreshes that a node has not answered. */
    private static final int UNANSWERED_MAX = 8;

    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final Duration FAILURE_BACKOFF = Duration.ofMillis(20);

    /** Handles messages to this node itself, and receives the acknowledgements of other nodes. */
    interface Listener {

        /** Answers a message as another node would. */
        CoherenceMessage reply(CoherenceMessage request);

        /** Called when a node has acknowledged orders, after a round trip of {@code nanos}. */
        void done(String node, CoherenceMessage.HomeBatch orders, CoherenceMessage.Done done, long nanos);
    }

    private sealed interface Item {
        String group();
    }

    private record Order(String group, MessageToNode order) implements Item {}

    private record Refresh(String group, Supplier<CoherenceMessage.Offer> offer) implements Item {}

    private record Report(String group, MessageToHome report) implements Item {}

    /**
     * The queue for one node.
     *
     * @param unanswered permits for sending refreshes without waiting for the answer
     */
    private record NodeQueue(String node, LinkedBlockingQueue<Item> waiting, Semaphore unanswered) {

        private NodeQueue(String node) {
            this(node, new LinkedBlockingQueue<>(WAITING_MAX), new Semaphore(UNANSWERED_MAX));
        }
    }

    private final NodeMessenger nodeMessenger;
    private final CoherenceMessage.MessageCodec messageCodec;
    private final Listener listener;
    private final ExecutorService threads;
    private final Map<String, NodeQueue> queues = new ConcurrentHashMap<>();
    private volatile boolean closed;

    CoherenceSendQueue(
            NodeMessenger nodeMessenger,
            CoherenceMessage.MessageCodec messageCodec,
            Listener listener,
            ExecutorService threads) {
        this.nodeMessenger = nodeMessenger;
        this.messageCodec = messageCodec;
        this.listener = listener;
        this.threads = threads;
    }

    /** Sends an invalidation or a downgrade from a home to a node. */
    void order(String node, String group, MessageToNode order) {
        enqueue(node, new Order(group, order));
    }

    /**
     * Sends the new value of an entry to a node that has requested a refresh.
     *
     * @param offer is evaluated when the message is sent
     */
    void offer(String node, String group, Supplier<CoherenceMessage.Offer> offer) {
        enqueue(node, new Refresh(group, offer));
    }

    /** Sends an eviction hint or a delayed acknowledgement to a home. */
    void report(String node, String group, MessageToHome report) {
        enqueue(node, new Report(group, report));
    }

    private void enqueue(String node, Item item) {
        if (!queue(node).waiting().offer(item)) {
            LOG.debug("the queue for node {} is full; dropped: {}", node, item);
        }
    }

    private NodeQueue queue(String node) {
        return queues.computeIfAbsent(node, name -> {
            var queue = new NodeQueue(name);
            threads.execute(() -> drain(queue));
            return queue;
        });
    }

    private void drain(NodeQueue queue) {
        var batch = new ArrayList<Item>();
        while (!closed) {
            try {
                batch.add(queue.waiting().take());
                queue.waiting().drainTo(batch, BATCH_MAX - 1);
                send(queue, batch);
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                LOG.warn("messages to node {} could not be sent", queue.node(), e);
            }
            batch.clear();
        }
    }

    /** Sends up to three messages per group: delayed acknowledgements, then orders with refreshes, then eviction hints. */
    private void send(NodeQueue queue, List<Item> batch) throws InterruptedException {
        var byGroup = new LinkedHashMap<String, List<Item>>();
        batch.forEach(item ->
                byGroup.computeIfAbsent(item.group(), _ -> new ArrayList<>()).add(item));
        for (var items : byGroup.entrySet()) {
            var done = new CoherenceMessage.Done(
                    reports(items.getValue(), MessageToHome.Invalidated.class),
                    reports(items.getValue(), MessageToHome.TagsInvalidated.class));
            if (!done.lines().isEmpty() || !done.tags().isEmpty()) {
                sendAndAwait(queue.node(), new CoherenceMessage.LateDone(items.getKey(), nodeMessenger.self(), done));
            }
            var orders = orders(items.getKey(), items.getValue());
            if (!orders.lines().isEmpty()
                    || !orders.tags().isEmpty()
                    || !orders.downgrades().isEmpty()) {
                sendAndAwait(queue.node(), orders);
            } else if (!orders.offers().isEmpty()) {
                sendRefreshes(queue, orders);
            }
            var hints = reports(items.getValue(), MessageToHome.Evicted.class);
            if (!hints.isEmpty()) {
                sendAndAwait(queue.node(), new CoherenceMessage.Hints(items.getKey(), nodeMessenger.self(), hints));
            }
        }
    }

    private static <T extends MessageToHome> List<T> reports(List<Item> items, Class<T> type) {
        var reports = new ArrayList<T>();
        for (var item : items) {
            if (item instanceof Report one && type.isInstance(one.report())) {
                reports.add(type.cast(one.report()));
            }
        }
        return reports;
    }

    private static CoherenceMessage.HomeBatch orders(String group, List<Item> items) {
        var offers = new ArrayList<CoherenceMessage.Offer>();
        var lines = new ArrayList<MessageToNode.Invalidate>();
        var tags = new ArrayList<MessageToNode.InvalidateTags>();
        var downgrades = new ArrayList<MessageToNode.Downgrade>();
        for (var item : items) {
            if (item instanceof Refresh one) {
                offers.add(one.offer().get());
            } else if (item instanceof Order order) {
                switch (order.order()) {
                    case MessageToNode.Invalidate one -> lines.add(one);
                    case MessageToNode.InvalidateTags one -> tags.add(one);
                    case MessageToNode.Downgrade one -> downgrades.add(one);
                }
            }
        }
        return new CoherenceMessage.HomeBatch(group, offers, lines, tags, downgrades);
    }

    /** Sends refreshes without waiting for the answer. */
    private void sendRefreshes(NodeQueue queue, CoherenceMessage.HomeBatch offers) throws InterruptedException {
        if (queue.node().equals(nodeMessenger.self())) {
            var unused = listener.reply(offers);
            return;
        }
        var message = messageCodec.write(offers);
        queue.unanswered().acquire();
        CompletableFuture<Payload> answer;
        try {
            answer = nodeMessenger.ask(queue.node(), message, TIMEOUT);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        var unused = answer.whenComplete((_, _) -> queue.unanswered().release());
    }

    private void sendAndAwait(String node, CoherenceMessage coherenceMessage) throws InterruptedException {
        long sentNanos = System.nanoTime();
        try {
            var answer =
                    node.equals(nodeMessenger.self()) ? listener.reply(coherenceMessage) : ask(node, coherenceMessage);
            if (coherenceMessage instanceof CoherenceMessage.HomeBatch orders
                    && answer instanceof CoherenceMessage.Done done) {
                listener.done(node, orders, done, System.nanoTime() - sentNanos);
            }
        } catch (ExecutionException e) {
            LOG.debug("node {} could not be reached", node, e);
            Thread.sleep(FAILURE_BACKOFF);
        }
    }

    private CoherenceMessage ask(String node, CoherenceMessage coherenceMessage)
            throws InterruptedException, ExecutionException {
        return messageCodec.read(nodeMessenger
                .ask(node, messageCodec.write(coherenceMessage), TIMEOUT)
                .get());
    }

    @Override
    public void close() {
        closed = true;
    }
}
