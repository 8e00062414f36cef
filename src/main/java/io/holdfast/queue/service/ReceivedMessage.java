package io.holdfast.queue.service;

import io.holdfast.queue.MessageLease;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;

/** A message that a request on this node has received. */
public record ReceivedMessage(QueueDefinition queue, Shard shard, MessageLease lease, Envelope envelope) {

    public MessageId id() {
        return new MessageId(shard.number(), lease.message());
    }

    public MessageReceipt receipt() {
        return MessageReceipt.of(shard.number(), lease);
    }
}
