package io.holdfast.queue.service;

import io.holdfast.cluster.StateMemory;
import io.holdfast.cluster.StateMemory.Subscriber;
import io.holdfast.core.LimitConsumer;
import io.holdfast.queue.QueueName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Identifies subscriptions and their creators for the node's memory limit, from the local copy of the catalog. */
@Component
final class SubscriberLookup {

    private final ShardRouter shardRouter;

    SubscriberLookup(ShardRouter shardRouter, StateMemory memory) {
        this.shardRouter = shardRouter;
        memory.identifySubscribers(this::find);
    }

    private @Nullable Subscriber find(LimitConsumer consumer) {
        boolean isQueue = consumer.equals(LimitConsumer.queue(consumer.name()));
        var queue = isQueue ? shardRouter.known(new QueueName(consumer.name())) : null;
        if (queue == null || queue.settings().subscription() == null) {
            return null;
        }
        return new Subscriber(
                Objects.requireNonNullElse(queue.creator(), ""),
                queue.settings().subscription().skips());
    }
}
