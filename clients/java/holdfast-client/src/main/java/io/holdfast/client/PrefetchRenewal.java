package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Extends the messages of one receive for as long as they wait in a {@link Prefetcher}. They are due at the same time,
 * so separate renewals would occupy a thread for each message.
 */
final class PrefetchRenewal {

    private final MessageQueue queue;
    private final Duration visibility;
    private final Set<ReceivedMessage> waiting;
    private final Renewal renewal;

    private PrefetchRenewal(MessageQueue queue, Duration visibility, List<ReceivedMessage> messages) {
        this.queue = queue;
        this.visibility = visibility;
        waiting = new LinkedHashSet<>(messages);
        // No work has begun, so a loss needs no listener.
        renewal = new Renewal(queue.background, visibility, this::renew, "stale-receipt", () -> {});
    }

    static void start(MessageQueue queue, List<ReceivedMessage> received) {
        received.stream()
                .collect(Collectors.groupingBy(ReceivedMessage::visibility))
                .forEach((visibility, messages) -> new PrefetchRenewal(queue, visibility, messages).begin());
    }

    private synchronized void begin() {
        waiting.forEach(message -> message.delivery.beginPrefetch(() -> remove(message)));
        renewal.startIn(waiting.iterator().next().delivery.nanosUntilRenewal());
    }

    private synchronized void remove(ReceivedMessage message) {
        if (waiting.remove(message) && waiting.isEmpty()) {
            renewal.stop();
        }
    }

    private synchronized List<ReceivedMessage> snapshot() {
        return List.copyOf(waiting);
    }

    private void renew() {
        var messages = snapshot();
        try {
            if (messages.size() == 1) {
                messages.get(0).extend(visibility); // can share a request with other settlements
            } else if (!messages.isEmpty()) {
                queue.extend(messages);
            }
        } finally {
            messages.forEach(message -> message.delivery.onRenewalAttempted());
        }
    }
}
