package io.holdfast.queue.service;

import io.holdfast.cluster.DataGroupReply;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Combines the leases in a shard's reply with their payloads. */
final class ReceivedMessages {

    private static final Envelope WITHOUT_PAYLOAD = Envelope.of(Envelope.OCTETS, Map.of(), new byte[0]);

    private ReceivedMessages() {}

    /**
     * Reserves memory for the messages, and returns those that are still in flight.
     *
     * @throws UndeliverableException if there is no memory for them
     */
    static List<ReceivedMessage> of(
            QueueDefinition queue, Shard shard, List<MessageLease> leases, DataGroupReply reply, RequestMemory memory) {
        if (leases.isEmpty()) {
            return List.of();
        }
        if (!(reply.attachment() instanceof QueueQueryResult.Payloads(var bodies)) || bodies.size() != leases.size()) {
            throw new IllegalStateException("the payloads of the received messages are missing");
        }
        var messages = new ArrayList<ReceivedMessage>(leases.size());
        long bytes = 0;
        for (int i = 0; i < leases.size(); i++) {
            var payload = bodies.get(i).payload();
            if (payload != null) {
                messages.add(new ReceivedMessage(queue, shard, leases.get(i), Envelope.fromPayload(payload)));
                bytes += payload.bytes().length;
            }
        }
        try {
            memory.reserve(Envelope.RESPONSE_COPIES * bytes);
            return messages;
        } catch (ProblemException refusal) {
            // Replayed messages may have reached the consumer already, and stay in flight for its next attempt.
            List<MessageLease> toRequeue = reply.replayed() ? List.of() : leases;
            throw new UndeliverableException(
                    refusal,
                    toRequeue.stream()
                            .map(lease -> new ReceivedMessage(queue, shard, lease, WITHOUT_PAYLOAD))
                            .toList());
        }
    }
}
