package io.holdfast.client;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Extends the running and prefetched messages of one queue in batches, so that a slow cluster gets no more requests
 * than a fast one. The attempts overlap like those of a {@link Renewal}. Each shard has its own batches, because a
 * response waits for all shards of its request.
 */
final class VisibilityExtender {

    /** The unconfirmed attempts of a message's current extension, and the time until it may have another. */
    private record Attempts(int count, Wait pause) {
        static final Attempts NONE = new Attempts(0, Wait.NONE);
    }

    private final QueueEndpoint endpoint;
    private final BackgroundTasks background;
    private final Map<ReceivedMessage, Attempts> messages = new ConcurrentHashMap<>();

    /** Lets messages that become due one by one share a request, while the previous one is unanswered. */
    private volatile Wait linger = Wait.NONE;

    private @Nullable Future<?> timer;
    private long timerNanos;

    VisibilityExtender(QueueEndpoint endpoint, BackgroundTasks background) {
        this.endpoint = endpoint;
        this.background = background;
    }

    void add(ReceivedMessage message) {
        messages.put(message, Attempts.NONE);
        schedule(message);
    }

    void remove(ReceivedMessage message) {
        messages.remove(message);
    }

    private Attempts attempts(ReceivedMessage message) {
        return messages.getOrDefault(message, Attempts.NONE);
    }

    private long nanosUntilDue(ReceivedMessage message) {
        return Math.max(
                message.delivery.nanosUntilRenewal(), attempts(message).pause().remainingNanos());
    }

    private synchronized void schedule(ReceivedMessage message) {
        long delayNanos = Math.max(nanosUntilDue(message), linger.remainingNanos());
        long dueNanos = System.nanoTime() + delayNanos;
        if (timer == null || dueNanos - timerNanos < 0) {
            cancelTimer();
            timerNanos = dueNanos;
            timer = background.schedule(this::extendDue, delayNanos);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private synchronized void extendDue() {
        cancelTimer();
        if (messages.keySet().stream().anyMatch(message -> nanosUntilDue(message) <= 0)) {
            linger = Wait.of(Duration.ofNanos(Coalescer.STALL_NANOS));
            var dueSoon = messages.keySet().stream()
                    .filter(message -> message.delivery.nanosUntilRenewal()
                            < message.visibility().toNanos() / 6)
                    .sorted(Comparator.comparing(ReceivedMessage::receipt))
                    .collect(Collectors.groupingBy(VisibilityExtender::shard));
            for (var ofShard : dueSoon.values()) {
                BatchParts.of(
                                ofShard,
                                MessageQueue.BATCH_MAX,
                                message -> message.receipt().length())
                        .parts()
                        .forEach(this::begin);
            }
        }
        messages.keySet().forEach(this::schedule);
    }

    private static String shard(ReceivedMessage message) {
        return message.id().substring(0, message.id().indexOf('-') + 1);
    }

    private void begin(List<ReceivedMessage> batch) {
        int attempt = 1
                + batch.stream()
                        .mapToInt(message -> attempts(message).count())
                        .max()
                        .orElse(0);
        for (var message : batch) {
            messages.replace(message, new Attempts(attempt, Wait.of(Renewal.overlap(message.visibility()))));
        }
        background.schedule(() -> extend(batch, attempt), 0); // unlike execute, this outlasts a lack of threads
    }

    private void extend(List<ReceivedMessage> batch, int attempt) {
        long sentNanos = System.nanoTime();
        boolean isTemporary = false;
        try {
            var outcomes = endpoint.extend(
                    shard(batch.get(0)),
                    batch.stream().map(ReceivedMessage::extension).toList(),
                    Renewal.attempt(attempt, batch.get(0).visibility()));
            linger = Wait.NONE;
            MessageQueue.onExtended(batch, sentNanos, outcomes);
            isTemporary = true; // the shard of an unconfirmed message is unavailable
        } catch (HoldfastException e) {
            isTemporary = e.isTemporary();
            Renewal.logFailure(attempt, e);
        } finally {
            for (var message : batch) {
                message.delivery.endFirstExtensionAfter(isTemporary ? endpoint.cluster().limit : Duration.ZERO);
                if (message.delivery.nanosUntilRenewal() > 0 && messages.replace(message, Attempts.NONE) != null) {
                    schedule(message);
                }
            }
        }
    }
}
