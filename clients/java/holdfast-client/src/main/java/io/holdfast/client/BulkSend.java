package io.holdfast.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sends the consecutive requests of one {@code sendAll}, and preserves the order of each message group across them. */
final class BulkSend<R> {

    private final Destination<R> endpoint;

    /** The first failure in each group. A later message of that group would overtake the failed one. */
    private final Map<String, HoldfastException> failedGroups = new HashMap<>();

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
        List<R> results = List.of();
        try {
            results = positions.isEmpty()
                    ? results
                    : endpoint.sendAll(positions.stream().map(part::get).toList());
        } catch (BatchException e) {
            e.failures().forEach((index, failure) -> failures.put(positions.get(index), failure));
        } catch (HoldfastException e) {
            part.forEach(message -> onFailure(message, e));
            throw e;
        }
        failures.forEach((index, failure) -> onFailure(part.get(index), failure));
        if (!failures.isEmpty()) {
            throw new BatchException(part.size(), failures);
        }
        return results;
    }

    private void onFailure(Message message, HoldfastException failure) {
        if (!message.groupName().isEmpty() && !BatchParts.isInvalid(failure)) {
            failedGroups.putIfAbsent(message.groupName(), failure);
        }
    }
}
