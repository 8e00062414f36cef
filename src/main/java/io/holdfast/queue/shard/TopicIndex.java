package io.holdfast.queue.shard;

import io.holdfast.queue.Shard;
import io.holdfast.queue.Subject;
import io.holdfast.queue.Subscription;
import io.holdfast.queue.TopicName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The subscriptions of each topic in a data group, derived from the settings of its shards. */
final class TopicIndex {

    /** A shard, and the words of its patterns. */
    record Subscriber(ShardState shard, List<List<String>> patterns, boolean skipsWhenFull) {

        boolean wants(Subject subject) {
            for (var pattern : patterns) {
                if (subject.matches(pattern)) {
                    return true;
                }
            }
            return false;
        }
    }

    private static final int WORD_HEAP_BYTES = 50;

    private final Map<TopicName, TreeMap<Shard, Subscriber>> topics = new TreeMap<>();

    /** The subscribers in the order of their names. */
    Collection<Subscriber> of(TopicName topic) {
        var subscribers = topics.get(topic);
        return subscribers == null ? List.of() : subscribers.values();
    }

    void add(ShardState shard) {
        var subscription = shard.settings.subscription();
        if (subscription != null) {
            var patterns = subscription.match().stream().map(Subject::words).toList();
            shard.patternHeapBytes = patterns.stream().mapToInt(List::size).sum() * WORD_HEAP_BYTES;
            topics.computeIfAbsent(subscription.topic(), _ -> new TreeMap<>())
                    .put(
                            shard.shard,
                            new Subscriber(shard, patterns, subscription.whenFull() == Subscription.WhenFull.SKIP));
        }
    }

    void remove(ShardState shard) {
        var topic = shard.settings.topic();
        if (topic != null) {
            topics.computeIfPresent(topic, (_, subscribers) -> {
                subscribers.remove(shard.shard);
                return subscribers.isEmpty() ? null : subscribers;
            });
        }
    }
}
