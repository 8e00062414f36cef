package io.holdfast.queue.service;

import org.jspecify.annotations.Nullable;

/**
 * The options of a receive.
 *
 * @param max maximum number of messages
 * @param waitMillis how long to wait for the first message
 * @param visibilityMillis visibility timeout; 0 for the queue's setting
 * @param consumer the name supplied by the consumer; empty for none
 * @param shard receive only from this shard; null for any
 * @param onePerGroup whether at most one message of each group is delivered
 * @param requeues whether another attempt of the request may requeue its messages after a disconnect
 * @param isRetry whether to look for the messages of an earlier attempt instead of waiting
 * @param prefetches whether the messages may wait in the consumer before they are processed
 */
public record ReceiveOptions(
        int max,
        long waitMillis,
        long visibilityMillis,
        String consumer,
        @Nullable Integer shard,
        boolean onePerGroup,
        boolean requeues,
        boolean isRetry,
        boolean prefetches) {}
