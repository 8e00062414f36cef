package io.holdfast.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Sends the messages of one call in as many consecutive requests as their count and size require. */
final class BulkSend {

    private final QueueEndpoint endpoint;

    /** The first failure in each group. A later message of that group would overtake the failed one. */
    private final Map<String, HoldfastException> failedGroups = new HashMap<>();

    /** The messages of the latest request. The interceptor may have changed their groups. */
    private List<Message> intercepted = List.of();

    BulkSend(QueueEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** @param interceptor is called with the messages of each request, and with the function that sends them */
    List<String> send(
            List<Message> messages,
            BiFunction<List<Message>, Function<List<Message>, List<String>>, List<String>> interceptor) {
        var ids = new ArrayList<String>();
        var failures = new TreeMap<Integer, HoldfastException>();
        int end = 0;
        for (var part : split(messages)) {
            int begin = end;
            end += part.size();
            try {
                ids.addAll(interceptor.apply(part, this::post));
            } catch (BatchException e) {
                e.failures().forEach((index, failure) -> failures.put(begin + index, failure));
            } catch (HoldfastException e) {
                // A node rejects the whole request if all of its messages are invalid. The next ones may be valid.
                boolean canContinue = SharedBatch.isInvalid(e.status()) && end < messages.size();
                if (begin == 0 && !canContinue) {
                    throw e;
                }
                IntStream.range(begin, end).forEach(index -> failures.put(index, e));
                if (!canContinue) {
                    var unsent = notSent("an earlier request", e);
                    IntStream.range(end, messages.size()).forEach(index -> failures.put(index, unsent));
                    break;
                }
            }
            closeGroups(begin, failures);
        }
        if (!failures.isEmpty()) {
            throw new BatchException(messages.size(), failures);
        }
        return List.copyOf(ids);
    }

    private static List<List<Message>> split(List<Message> messages) {
        var parts = new ArrayList<List<Message>>();
        var limits = SharedSends.batchLimits();
        for (var message : messages) {
            if (parts.isEmpty() || !limits.tryAdd(message)) {
                parts.add(new ArrayList<>());
                limits = SharedSends.batchLimits();
                limits.tryAdd(message); // a message that exceeds the limit is sent alone
            }
            parts.get(parts.size() - 1).add(message);
        }
        return parts;
    }

    private List<String> post(List<Message> part) {
        intercepted = part;
        var failures = new TreeMap<Integer, HoldfastException>();
        var positions = new ArrayList<Integer>();
        for (int index = 0; index < part.size(); index++) {
            var earlier = failedGroups.get(part.get(index).groupName());
            if (earlier == null) {
                positions.add(index);
            } else {
                failures.put(index, notSent("an earlier message of its group", earlier));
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
        if (!failures.isEmpty()) {
            throw new BatchException(part.size(), failures);
        }
        return ids;
    }

    /** Records the groups of the messages that have failed. */
    private void closeGroups(int begin, Map<Integer, HoldfastException> failures) {
        for (int index = 0; index < intercepted.size(); index++) {
            var group = intercepted.get(index).groupName();
            var failure = failures.get(begin + index);
            if (failure != null && !group.isEmpty()) {
                failedGroups.putIfAbsent(group, failure);
            }
        }
    }

    private static HoldfastException notSent(String failed, HoldfastException cause) {
        return new HoldfastException(
                "not-sent", "the message was not sent because " + failed + " failed: " + cause.getMessage(), cause);
    }
}
