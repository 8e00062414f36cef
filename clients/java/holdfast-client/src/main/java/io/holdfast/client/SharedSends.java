package io.holdfast.client;

import io.holdfast.client.Coalescer.Admission;
import io.holdfast.client.Coalescer.Call;
import java.util.List;

/** Sends the concurrent messages of one queue or topic in shared batches. */
final class SharedSends<R> implements Coalescer.Operation<Message, R> {

    /** A larger message gains nothing from a batch that would pay for its Base64. */
    private static final int MESSAGE_BYTES_MAX = 64 * 1_024;

    private final Destination<R> endpoint;
    private final Coalescer<Message, R> coalescer;

    SharedSends(Destination<R> endpoint, BackgroundTasks background) {
        this.endpoint = endpoint;
        coalescer = new Coalescer<>(this, background);
    }

    /** Sends a message, and returns its result. */
    R send(Message message) {
        return message.size() <= MESSAGE_BYTES_MAX && message.isSameInBatch()
                ? Wait.uninterruptibly(() -> coalescer.call(message, Wait.NONE))
                : endpoint.send(message);
    }

    @Override
    public R sendAlone(Message message, Wait wait) {
        return endpoint.send(message);
    }

    @Override
    public void sendTogether(List<Call<Message, R>> calls) {
        var request =
                endpoint.batchRequest(calls.stream().map(call -> call.item).toList());
        SharedBatch.send(endpoint.cluster(), request, calls, body -> body.objects("messages"), endpoint::result);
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
                return count <= MessageQueue.BATCH_MAX && bytes <= endpoint.batchBytesMax();
            }
        };
    }
}
