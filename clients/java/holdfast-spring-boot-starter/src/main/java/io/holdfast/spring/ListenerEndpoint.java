package io.holdfast.spring;

import io.holdfast.client.MessageQueue;
import java.util.function.Supplier;

/** A {@link QueueListener} method with its effective settings. */
record ListenerEndpoint(
        String id, Supplier<ListenerSource> sources, int concurrency, int batch, ListenerMethod method) {

    ListenerEndpoint {
        if (concurrency < 1) {
            throw new IllegalStateException(
                    "the concurrency of " + method + " must be at least 1, but is " + concurrency);
        }
        if (batch < 1 || batch > MessageQueue.BATCH_MAX) {
            throw new IllegalStateException("the batch size of " + method + " must be from 1 to "
                    + MessageQueue.BATCH_MAX + ", but is " + batch);
        }
    }
}
