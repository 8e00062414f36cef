package io.holdfast.spring;

import io.holdfast.client.MessageQueue;

/** A {@link QueueListener} method with its effective settings. */
record ListenerEndpoint(String id, MessageQueue queue, int concurrency, int batch, ListenerMethod method) {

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
