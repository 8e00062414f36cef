package io.holdfast.client;

import io.holdfast.client.Coalescer.Admission;
import io.holdfast.client.Coalescer.Call;
import java.util.List;

/** Sends the concurrent messages of one queue in shared batches. */
final class SharedSends implements Coalescer.Operation<Message, String> {

    /** A larger message gains nothing from a batch that would pay for its Base64. */
    private static final int MESSAGE_BYTES_MAX = 64 * 1_024;

    private final QueueEndpoint endpoint;
    private final Coalescer<Message, String> coalescer;

    SharedSends(QueueEndpoint endpoint, BackgroundTasks background) {
        this.endpoint = endpoint;
        coalescer = new Coalescer<>(this, background);
    }

    /** Sends a message, and returns its id. */
    String send(Message message) {
        return message.size() <= MESSAGE_BYTES_MAX && message.isSameInBatch()
                ? Wait.uninterruptibly(() -> coalescer.call(message, Wait.NONE))
                : endpoint.send(message);
    }

    @Override
    public String sendAlone(Message message, Wait wait) {
        return endpoint.send(message);
    }

    @Override
    public void sendTogether(List<Call<Message, String>> calls) {
        var request =
                endpoint.batchRequest(calls.stream().map(call -> call.item).toList());
        SharedBatch.send(
                endpoint.cluster(),
                request,
                calls,
                body -> body.objects("messages"),
                result -> result.requiredText("id"));
    }

    @Override
    public Admission<Message> newBatch() {
        return new Admission<>() {
            private int count;
            private int bytes;

            @Override
            public boolean tryAdd(Message message) {
                count++;
                bytes += message.size();
                return count <= MessageQueue.BATCH_MAX && bytes <= BatchParts.BYTES_MAX;
            }
        };
    }
}
