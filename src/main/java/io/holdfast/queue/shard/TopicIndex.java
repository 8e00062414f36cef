package io.holdfast.queue.shard;

import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.Shard;
import io.holdfast.queue.Subject;
import io.holdfast.queue.TopicName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The subscriptions of each topic in a data group, derived from the settings of its shards. */
final class TopicIndex {

    /** A shard, and the words of its patterns. */
    record Subscriber(ShardState shard, List<List<String>> patterns, boolean skipsWhenFull) {

        QueueName queue() {
            return shard.shard.queue();
        }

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

    /** The subscribers that match a message of the command, and do not have its deduplication id yet. */
    Stream<Subscriber> recipients(PublishCommand command) {
        var subscribers = of(command.topic());
        return command.messages().stream().flatMap(entry -> {
            var subject = new Subject(entry.subject());
            return subscribers.stream()
                    .filter(each -> each.wants(subject) && !SendCommands.isKnown(each.shard(), entry.message()));
        });
    }

    boolean growsBy(PublishCommand command) {
        var skipping = new TreeSet<>(command.withoutRoom());
        return recipients(command).anyMatch(each -> !(each.skipsWhenFull() && skipping.contains(each.queue())));
    }

    void add(ShardState shard) {
        var subscription = shard.settings.subscription();
        if (subscription != null) {
            var patterns = subscription.match().stream().map(Subject::words).toList();
            shard.patternHeapBytes = patterns.stream().mapToInt(List::size).sum() * WORD_HEAP_BYTES;
            topics.computeIfAbsent(subscription.topic(), _ -> new TreeMap<>())
                    .put(shard.shard, new Subscriber(shard, patterns, subscription.skips()));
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
