package io.holdfast.spring;

import java.time.Duration;
import java.util.Objects;

/** Thrown by a {@link QueueListener} to fail a message and have it redelivered after a specific delay. */
public final class RetryLaterException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final Duration delay;

    public RetryLaterException(String reason, Duration delay) {
        super(reason);
        this.delay = Objects.requireNonNull(delay, "delay must not be null");
    }

    /** Returns the delay before redelivery. */
    public Duration delay() {
        return delay;
    }
}
