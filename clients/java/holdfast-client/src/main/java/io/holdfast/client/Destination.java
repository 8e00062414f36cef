package io.holdfast.client;

import java.time.Duration;
import java.util.List;

/**
 * A queue or topic as the target of messages.
 *
 * @param <R> the result of one message
 */
interface Destination<R> {

    ClusterClient cluster();

    Request request(Message message);

    Request batchRequest(List<Message> messages);

    /** Returns the approximate size at which a batch is split. */
    default int batchBytesMax() {
        return BatchParts.BYTES_MAX;
    }

    /** Reads the definitions of the queues that can reject a message. */
    List<JsonObject> definitions(Duration limit);

    /** Reads the response for an accepted message, or its item in the response to a batch. */
    R result(JsonObject accepted);

    /** Sends one message. If its attributes are too large for headers, it is sent as a batch. */
    default R send(Message message) {
        var request = request(message);
        try {
            return result(cluster().send(request).json());
        } catch (HoldfastException e) {
            if (e.status() != 431 || request.isUncertain || !message.hasPlainType()) {
                throw e;
            }
        }
        try {
            return new BulkSend<>(this).send(List.of(message)).get(0);
        } catch (BatchException e) {
            throw e.failures().getOrDefault(0, e);
        }
    }

    /** Sends messages in one request. */
    default Batch sendBatch(List<Message> messages) {
        var batch = Batch.send(
                cluster(),
                batchRequest(messages),
                cluster().limit,
                sent -> cluster().send(sent).json().objects("messages"));
        if (batch.results().size() != messages.size()) {
            throw HoldfastException.incomplete("result for each message", null);
        }
        return batch;
    }
}
