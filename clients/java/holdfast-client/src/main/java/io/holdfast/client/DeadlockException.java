package io.holdfast.client;

import java.time.Duration;
import java.util.List;

/**
 * Thrown when a wait is aborted to resolve a deadlock. Release the locks that this owner holds, and retry after {@link
 * #retryAfter()}.
 */
public final class DeadlockException extends HoldfastException {

    private static final long serialVersionUID = 1;

    DeadlockException(HoldfastException problem) {
        super(problem);
    }

    /** Returns the owners in the cycle, each with the lock that it was waiting for. */
    public List<Object> cycle() {
        return new JsonObject(fields()).list("cycle");
    }

    /** Returns the suggested delay before a retry. */
    public Duration retryAfter() {
        return Duration.ofMillis(new JsonObject(fields()).number("retryAfterMillis", 0));
    }
}
