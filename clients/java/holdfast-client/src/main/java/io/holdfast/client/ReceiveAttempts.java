package io.holdfast.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one receive. Once an attempt may have taken messages, the following ones repeat its body and
 * idempotency key, and the node returns those messages without waiting. They continue beyond the caller's deadline,
 * because the messages of an abandoned receive would count a failure although no consumer has seen them.
 */
final class ReceiveAttempts {

    /** Bodies arrive byte for byte, and the node requeues messages at once if this client has disconnected. */
    private static final String PREFERENCES = "base64, requeue";

    private final Supplier<Request> requests;
    private final String preferences;
    private final AtomicLong skipped;
    private @Nullable Request latest;

    /**
     * @param skipped gets the number of publications that the queue has missed
     * @param requests builds a new request, which names the wait that remains
     */
    ReceiveAttempts(boolean isPrefetch, AtomicLong skipped, Supplier<Request> requests) {
        this.skipped = skipped;
        preferences = isPrefetch ? PREFERENCES + ", prefetch" : PREFERENCES;
        this.requests = requests;
    }

    /**
     * Returns the body of the response.
     *
     * @param onUncertain gets these attempts if their outcome remains unknown, to send them again later
     */
    JsonObject send(ClusterClient cluster, Wait wait, Consumer<ReceiveAttempts> onUncertain)
            throws InterruptedException {
        try {
            var reply = cluster.poll(this::next, wait);
            var count = reply.header("Holdfast-Skipped");
            if (!count.isEmpty()) {
                skipped.set(Long.parseLong(count));
            }
            return reply.status() == 204 ? JsonObject.of(null) : reply.json();
        } catch (OutcomeUnknownException e) {
            onUncertain.accept(this);
            throw e;
        }
    }

    /** Returns whether the response is that of a retry, which may have ended before the wait did. */
    boolean isRetry() {
        return latest != null && latest.isUncertain;
    }

    private Request next() {
        latest = latest != null && latest.isUncertain
                ? latest.header("Prefer", preferences + ", retry").held(Duration.ZERO)
                : requests.get().header("Prefer", preferences).outlastingDeadline();
        return latest;
    }
}
