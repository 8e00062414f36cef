package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * Concurrent producers and consumers of one client, which check that no message is lost, stored twice, altered or
 * reordered within its group. Each producer numbers its messages; every second producer has a group.
 */
final class QueueTraffic {

    private static final int THREADS = 8;

    private final MessageQueue queue;
    private final Map<String, String> sent = new ConcurrentHashMap<>();
    private final Map<String, String> received = new ConcurrentHashMap<>();
    private final Map<String, Integer> lastOfGroup = new ConcurrentHashMap<>();
    private final Set<String> bodies = ConcurrentHashMap.newKeySet();
    private final List<Future<?>> producers = new ArrayList<>();
    private final List<Future<?>> consumers = new ArrayList<>();
    private volatile boolean isProducing = true;
    private volatile boolean isConsuming = true;

    /** Starts the traffic, and returns once it flows. */
    QueueTraffic(MessageQueue queue) {
        this.queue = queue;
        // A message whose delivery is lost with a node returns after the visibility timeout.
        queue.define(QueueSettings.defaults()
                .autoShards()
                .visibility(Duration.ofSeconds(3))
                .failuresMax(100));
        for (int thread = 0; thread < THREADS; thread++) {
            int producer = thread;
            producers.add(Waits.async(() -> produce(producer)));
            consumers.add(Waits.async(() -> consume(producer % 2 == 0)));
        }
        awaitProgress();
    }

    private void awaitProgress() {
        int target = received.size() + 200;
        eventually(() -> received.size() >= target || consumers.stream().anyMatch(Future::isDone));
    }

    private Void produce(int producer) {
        for (int number = 0; isProducing; number++) {
            var body = producer + "ü" + number;
            var message = Message.of(Content.text(body));
            sent.put(queue.send(producer % 2 == 0 ? message.group("g" + producer) : message), body);
            eventually(() -> sent.size() - received.size() < 300 || !isProducing);
        }
        return null;
    }

    /** A receive throws if its short wait ends during an election, so it is retried. */
    private Void consume(boolean combines) throws Exception {
        var messages = List.<ReceivedMessage>of();
        while (isConsuming) {
            if (!combines) {
                queue.acknowledge(messages);
            }
            var done = combines ? messages : List.<ReceivedMessage>of();
            messages = Waits.whenAvailable(() -> queue.acknowledgeAndReceive(done, 1, Duration.ofSeconds(1)));
            messages.forEach(this::check);
        }
        return null;
    }

    private void check(ReceivedMessage message) {
        var body = message.body().text();
        assertEquals(Content.text("").type(), message.body().type());
        if (received.putIfAbsent(message.id(), body) != null) {
            return; // a redelivery
        }
        assertTrue(bodies.add(body), body + " was stored twice");
        if (!message.group().isEmpty()) {
            int number = Integer.parseInt(body.split("ü")[1]);
            assertEquals(lastOfGroup.merge(message.group(), 0, (last, first) -> last + 1), number, body);
        }
    }

    /** Lets more messages pass, then stops and checks that exactly the messages sent have been received. */
    void finish() throws Exception {
        try {
            awaitProgress();
            isProducing = false;
            for (var producer : producers) {
                producer.get();
            }
            eventually(
                    () -> received.size() >= sent.size() || consumers.stream().anyMatch(Future::isDone));
        } finally {
            isProducing = false;
            isConsuming = false;
        }
        for (var consumer : consumers) {
            consumer.get();
        }
        assertEquals(sent, received);
    }
}
