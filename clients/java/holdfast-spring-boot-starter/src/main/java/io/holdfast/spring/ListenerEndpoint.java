package io.holdfast.spring;

import io.holdfast.client.MessageQueue;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A {@link QueueListener} method with its effective settings. */
record ListenerEndpoint(
        String id,
        Function<StartupDeadline, ListenerSource> sources,
        int concurrency,
        int batch,
        @Nullable Duration timeout,
        ListenerMethod method) {

    ListenerEndpoint {
        if (concurrency < 1) {
            throw new IllegalStateException(
                    "the concurrency of " + method + " must be at least 1, but is " + concurrency);
        }
        if (timeout != null && (timeout.isNegative() || timeout.isZero())) {
            throw new IllegalStateException("the timeout of " + method + " must be positive; omit it for no limit");
        }
        if (batch < 1 || batch > MessageQueue.BATCH_MAX) {
            throw new IllegalStateException("the batch size of " + method + " must be from 1 to "
                    + MessageQueue.BATCH_MAX + ", but is " + batch);
        }
    }
}
