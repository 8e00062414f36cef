package io.holdfast.client;

import io.holdfast.client.Coalescer.Admission;
import io.holdfast.client.Coalescer.Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/** Sends the concurrent settlements of one queue in shared batches. */
final class SharedSettlements implements Coalescer.Operation<Settlement, Void> {

    private final QueueEndpoint endpoint;
    private final Coalescer<Settlement, Void> coalescer;

    SharedSettlements(QueueEndpoint endpoint, BackgroundTasks background) {
        this.endpoint = endpoint;
        coalescer = new Coalescer<>(this, background);
    }

    void settle(Settlement settlement) {
        Wait.uninterruptibly(() -> coalescer.call(settlement, Wait.NONE));
    }

    @Override
    public Void sendAlone(Settlement settlement, Wait wait) {
        endpoint.settle(settlement);
        return null;
    }

    @Override
    public void sendTogether(List<Call<Settlement, Void>> calls) {
        var ordered = new ArrayList<>(calls);
        ordered.sort(Comparator.comparing(call -> call.item.kind()));
        SharedBatch.send(
                endpoint.cluster(),
                endpoint.settleRequest(ordered.stream().map(call -> call.item).toList()),
                ordered,
                body -> body.objects("outcomes").stream()
                        .map(item -> result(item.text("outcome")))
                        .toList(),
                result -> null);
    }

    /** Expresses an outcome as the result of a batch item. */
    private static JsonObject result(String outcome) {
        if (outcome.equals("unavailable") || outcome.equals("unknown")) {
            var detail = "the shard of the message did not respond in time; settle the message again";
            return new JsonObject(Map.of("status", 504, "code", "outcome-unknown", "detail", detail));
        }
        return new JsonObject(Map.of("status", Settlement.isSuccess(outcome) ? 200 : 410));
    }

    /** A batch is applied by kind, so a second settlement of the same message waits for the next one. */
    @Override
    public Admission<Settlement> newBatch() {
        var receipts = new HashSet<String>();
        return settlement -> receipts.size() < MessageQueue.BATCH_MAX && receipts.add(settlement.receipt());
    }
}
