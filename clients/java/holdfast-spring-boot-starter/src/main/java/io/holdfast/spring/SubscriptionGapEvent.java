package io.holdfast.spring;

/**
 * Published when a {@link QueueListener} has lost its temporary queue, and may have missed messages. It has subscribed
 * again by then, and continues when the event's listeners have returned.
 *
 * @param listenerId the ID of the listener
 * @param topic the topic, without {@code holdfast.client.queue-prefix}
 */
public record SubscriptionGapEvent(String listenerId, String topic) {}
