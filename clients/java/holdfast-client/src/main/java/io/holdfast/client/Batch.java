package io.holdfast.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The results of a request whose items succeed or fail individually. */
record Batch(Request request, List<JsonObject> results) {

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * Sends a batch, and resends it while items fail temporarily. The idempotency key stays the same, so no item takes
     * effect twice.
     *
     * @param sender sends the request, and returns one result per item
     */
    static Batch send(
            ClusterClient cluster, Request request, Duration limit, Function<Request, List<JsonObject>> sender) {
        var timeout = Wait.uninterruptible(limit);
        var results = new ArrayList<>(sender.apply(request));
        while (results.stream().anyMatch(Batch::isTransient) && timeout.remainingNanos() > 2 * RETRY_NANOS) {
            List<JsonObject> retried;
            try {
                retried = Wait.uninterruptibly(() -> {
                    cluster.pause(RETRY_NANOS, timeout);
                    return sender.apply(request.within(timeout.remaining(limit)));
                });
            } catch (HoldfastException e) {
                break; // the caller must still learn which items succeeded
            }
            for (int index = 0; index < results.size(); index++) {
                // A node does not record a lack of room under the key, so it may have accepted such an item now.
                if (isTransient(results.get(index)) || lacksRoom(results.get(index))) {
                    results.set(index, retried.get(index));
                }
            }
        }
        return new Batch(request, results);
    }

    static int status(JsonObject result) {
        return (int) result.number("status", 0);
    }

    private static boolean isTransient(JsonObject result) {
        return Reply.isTransient(status(result)) || result.text("code").equals("overloaded");
    }

    /** Returns whether a message was rejected without any effect, by a queue that may accept it later. */
    static boolean lacksRoom(JsonObject result) {
        return List.of("queue-full", "ids-exhausted").contains(result.text("code"));
    }

    /** Returns whether the outcome of every item is known. */
    boolean isDefinite() {
        return results.stream().noneMatch(Batch::isTransient);
    }

    /** Returns the results, or throws a {@link BatchException} if an item has failed. */
    List<JsonObject> requireSuccess() {
        var failures = new TreeMap<Integer, HoldfastException>();
        for (int index = 0; index < results.size(); index++) {
            if (status(results.get(index)) >= 400) {
                failures.put(index, problem(results.get(index)));
            }
        }
        if (!failures.isEmpty()) {
            throw new BatchException(results.size(), failures);
        }
        return results;
    }

    HoldfastException problem(JsonObject result) {
        var detail = result.text("detail").isEmpty() ? result.text("code") : result.text("detail");
        var message = result.text("key").isEmpty() ? detail : "key " + result.text("key") + ": " + detail;
        var problem = new HoldfastException(result.text("code"), status(result), message, Map.of(), null);
        if (!isTransient(result)) {
            return problem;
        }
        // Even after a 503, another attempt may have taken effect.
        return request.isChange()
                ? new OutcomeUnknownException(message, problem)
                : new ClusterUnavailableException(message, problem);
    }
}
