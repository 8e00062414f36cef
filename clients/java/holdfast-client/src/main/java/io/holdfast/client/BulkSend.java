package io.holdfast.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sends the consecutive requests of one {@code sendAll}, and preserves the order of each message group across them. */
final class BulkSend {

    private final QueueEndpoint endpoint;

    /** The first failure in each group. A later message of that group would overtake the failed one. */
    private final Map<String, HoldfastException> failedGroups = new HashMap<>();

    BulkSend(QueueEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Sends the messages of one request, and returns their ids. */
    List<String> send(List<Message> part) {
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
        List<String> ids = List.of();
        try {
            ids = positions.isEmpty()
                    ? ids
                    : endpoint.sendAll(positions.stream().map(part::get).toList());
        } catch (BatchException e) {
            e.failures().forEach((index, failure) -> failures.put(positions.get(index), failure));
        }
        failures.forEach((index, failure) -> {
            var group = part.get(index).groupName();
            if (!group.isEmpty() && !BatchParts.isInvalid(failure)) {
                failedGroups.putIfAbsent(group, failure);
            }
        });
        if (!failures.isEmpty()) {
            throw new BatchException(part.size(), failures);
        }
        return ids;
    }
}
