package io.holdfast.client;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one receive. Once an attempt may have taken messages, the following ones repeat its body and
 * idempotency key, and the node returns those messages without waiting.
 */
final class ReceiveAttempts {

    /** Bodies arrive byte for byte, and the node requeues messages at once if this client has disconnected. */
    private static final String PREFERENCES = "base64, requeue";

    private final Supplier<Request> requests;
    private @Nullable Request latest;

    /** @param requests builds a new request, which names the wait that remains */
    ReceiveAttempts(Supplier<Request> requests) {
        this.requests = requests;
    }

    /** Returns the body of the response. */
    JsonObject send(ClusterClient cluster, Wait wait) throws InterruptedException {
        var reply = cluster.poll(this::next, wait);
        return reply.status() == 204 ? JsonObject.of(null) : reply.json();
    }

    /** Returns whether the response is that of a retry, which may have ended before the wait did. */
    boolean isRetry() {
        return latest != null && latest.isUncertain;
    }

    private Request next() {
        latest = latest != null && latest.isUncertain
                ? latest.header("Prefer", PREFERENCES + ", retry")
                : requests.get().header("Prefer", PREFERENCES);
        return latest;
    }
}
