package io.holdfast.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends the consecutive requests of one {@code sendAll}, and preserves the order of each message group across them. */
final class BulkSend<R> {

    /** The interval that nodes request when they reject a single message for a full queue. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Destination<R> endpoint;

    /** The first failure in each group. A later message of that group would overtake the failed one. */
    private final Map<String, HoldfastException> failedGroups = new HashMap<>();

    /** Ends the wait for room in the queue. It begins with the first rejection, and all requests share it. */
    private @Nullable Wait deadline;

    BulkSend(Destination<R> endpoint) {
        this.endpoint = endpoint;
    }

    /** Sends the messages of one request, and returns their results. */
    List<R> send(List<Message> part) {
        var failures = new TreeMap<Integer, HoldfastException>();
        var positions = new ArrayList<Integer>();
        for (int index = 0; index < part.size(); index++) {
            var earlier = failedGroups.get(part.get(index).groupName());
            if (earlier == null) {
                positions.add(index);
            } else {
                failures.put(index, BatchParts.notSent("an earlier message of its group", earlier));
            }
        }
        var results = new TreeMap<Integer, JsonObject>();
        List<Integer> rejected;
        try {
            rejected = positions.isEmpty() ? positions : attempt(part, positions, results, failures);
        } catch (HoldfastException e) {
            part.forEach(message -> onFailure(message, e));
            throw e;
        }
        try {
            while (!rejected.isEmpty() && pauseBeforeRetry()) {
                rejected = attempt(part, rejected, results, failures);
            }
        } catch (HoldfastException e) { // the caller must still learn which messages were accepted
            rejected.forEach(index -> failures.put(index, e));
        }
        failures.forEach((index, failure) -> onFailure(part.get(index), failure));
        if (!failures.isEmpty()) {
            throw new BatchException(part.size(), failures);
        }
        return results.values().stream().map(endpoint::result).toList();
    }

    /** Sends the messages at the given positions under a new key, and returns the positions that may be resent. */
    private List<Integer> attempt(
            List<Message> part,
            List<Integer> positions,
            Map<Integer, JsonObject> results,
            Map<Integer, HoldfastException> failures) {
        var batch = endpoint.sendBatch(positions.stream().map(part::get).toList());
        var items = batch.results().iterator();
        var rejected = new ArrayList<Integer>();
        for (int position : positions) {
            var item = items.next();
            if (Batch.status(item) < 400) {
                results.put(position, item);
                failures.remove(position);
            } else {
                failures.put(position, batch.problem(item));
            }
            if (Batch.lacksRoom(item)) {
                rejected.add(position);
            }
        }
        // A repetition of the batch that got no response may have stored the rejected messages.
        return batch.isDefinite() ? rejected : List.of();
    }

    /** Returns false if no time is left for another attempt. */
    private boolean pauseBeforeRetry() {
        if (deadline == null) {
            deadline = Wait.uninterruptible(endpoint.cluster().limit);
        }
        var wait = deadline;
        return !wait.isOver()
                && Wait.uninterruptibly(() -> {
                    endpoint.cluster().pause(RETRY_NANOS, wait);
                    return true;
                });
    }

    private void onFailure(Message message, HoldfastException failure) {
        if (!message.groupName().isEmpty() && !BatchParts.isInvalid(failure)) {
            failedGroups.putIfAbsent(message.groupName(), failure);
        }
    }
}
