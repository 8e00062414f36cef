package io.holdfast.queue.catalog;

import io.holdfast.core.Event;
import io.holdfast.core.SessionId;
import io.holdfast.core.Topic;
import io.holdfast.queue.QueueName;
import org.jspecify.annotations.Nullable;

/** Events of the queue catalog. */
public sealed interface QueueCatalogEvent extends Event {

    QueueName queue();

    @Override
    default Topic topic() {
        return new QueueCatalogTopic();
    }

    /** @param created whether the queue is new */
    record Defined(QueueName queue, long version, boolean created) implements QueueCatalogEvent {}

    /** @param session the session of a temporary queue, unless it has ended */
    record Deleted(QueueName queue, long birth, @Nullable SessionId session) implements QueueCatalogEvent {}

    /** Topic of all changes of the queue catalog. */
    record QueueCatalogTopic() implements Topic {}
}
