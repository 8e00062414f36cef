package io.holdfast.client;

import io.holdfast.client.Coalescer.Call;
import java.util.List;
import java.util.function.Function;

/** Sends the batch request of several callers of a queue, and gives each caller its own result. */
final class SharedBatch {

    private SharedBatch() {}

    /**
     * Completes each call as soon as its item has succeeded, even while others are retried. The call of a rejected item
     * is left incomplete: sent alone, it gets the complete problem details.
     *
     * @param results extracts one result with a {@code status} for each call
     * @param value extracts the value of a successful result
     */
    static <I, R> void send(
            ClusterClient cluster,
            Request request,
            List<Call<I, R>> calls,
            Function<JsonObject, List<JsonObject>> results,
            Function<JsonObject, R> value) {
        Batch batch;
        try {
            batch = Batch.send(cluster, request, cluster.limit, sent -> {
                var items = results.apply(cluster.send(sent).json());
                for (int index = 0; index < calls.size(); index++) {
                    if (Batch.status(items.get(index)) < 400) {
                        calls.get(index).complete(value.apply(items.get(index)));
                    }
                }
                return items;
            });
        } catch (HoldfastException e) {
            if (isInvalid(e.status()) && !request.isUncertain) {
                return;
            }
            throw e;
        }
        for (int index = 0; index < calls.size(); index++) {
            var result = batch.results().get(index);
            if (Batch.status(result) >= 500 || result.text("code").equals("overloaded")) {
                calls.get(index).fail(batch.problem(result));
            }
        }
    }

    /** Returns whether a status rejects a whole batch, before any effect, for its size or for one of its items. */
    private static boolean isInvalid(int status) {
        return status == 400 || status == 413;
    }
}
