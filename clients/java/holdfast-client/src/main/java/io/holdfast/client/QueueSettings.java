package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a queue. Instances are immutable; each method returns a modified copy. The server supplies the
 * defaults and validates the values.
 */
public final class QueueSettings {

    /** The action taken when a message expires. */
    public enum OnExpiry {
        /** The message is deleted. */
        DROP,
        /** The message becomes a dead letter. */
        BURY
    }

    /** The effect of a failed message on the rest of its group. */
    public enum OnFailure {
        /** Later messages wait for its redelivery. */
        BLOCK,
        /** Later messages may overtake it. */
        SKIP,
        /** All messages of the group become dead letters. */
        BURY_GROUP
    }

    /** How long a deduplication id is remembered. */
    public enum DeduplicationMode {
        /** For the deduplication window. */
        WINDOW,
        /** Until its message is acknowledged, cancelled, purged, expired or dead. */
        PENDING
    }

    /** What a full or paused subscription does with a publication. */
    public enum WhenFull {
        /** The publication fails, and enters no queue. */
        REJECT,
        /** This queue misses the message. */
        SKIP
    }

    final Settings values;

    private QueueSettings(Settings values) {
        this.values = values;
    }

    /** Returns the default settings. */
    public static QueueSettings defaults() {
        return new QueueSettings(Settings.NONE);
    }

    /** Sets the number of shards, which cannot be changed later. The default of 1 keeps all messages in order. */
    public QueueSettings shards(int count) {
        return new QueueSettings(values.with("shards", count));
    }

    /** Uses one shard per data group of the cluster. */
    public QueueSettings autoShards() {
        return new QueueSettings(values.with("shards", "auto"));
    }

    /** Sets how long a received message is hidden from other consumers. The default is 30 seconds. */
    public QueueSettings visibility(Duration time) {
        return new QueueSettings(values.with("visibility", time));
    }

    /** Sets the number of failures after which a message becomes a dead letter. The default is 5. */
    public QueueSettings failuresMax(int count) {
        return new QueueSettings(values.with("failuresMax", count));
    }

    /** Sets the number of deliveries after which a message becomes a dead letter. The default is 100. */
    public QueueSettings attemptsMax(int count) {
        return new QueueSettings(values.with("attemptsMax", count));
    }

    /** Sets the redelivery delay after the first failure; it doubles with each one. The default is 1 second. */
    public QueueSettings backoff(Duration time) {
        return new QueueSettings(values.with("backoff", time));
    }

    /** Sets the maximum redelivery delay. The default is 5 minutes. */
    public QueueSettings backoffMax(Duration time) {
        return new QueueSettings(values.with("backoffMax", time));
    }

    /** Sets the time to live of messages, which must be positive. */
    public QueueSettings ttl(Duration time) {
        return new QueueSettings(values.with("ttl", Request.lifetime(time)));
    }

    /** Lets messages without a time to live of their own never expire, which is the default. */
    public QueueSettings neverExpires() {
        return new QueueSettings(values.with("ttl", Duration.ZERO));
    }

    /** Sets the action for expired messages. The default is {@link OnExpiry#DROP}. */
    public QueueSettings onExpiry(OnExpiry action) {
        return new QueueSettings(values.with("onExpiry", action));
    }

    /** Sets the deduplication window. The default is 10 minutes. */
    public QueueSettings deduplication(Duration time) {
        return new QueueSettings(values.with("deduplication", time));
    }

    /** Sets how long deduplication ids are remembered. The default is {@link DeduplicationMode#WINDOW}. */
    public QueueSettings deduplicationMode(DeduplicationMode mode) {
        return new QueueSettings(values.with("deduplicationMode", mode));
    }

    /** Sets the maximum number of messages, including dead letters. */
    public QueueSettings messagesMax(long count) {
        return new QueueSettings(values.with("messagesMax", count));
    }

    /** Sets the maximum total size of the messages. */
    public QueueSettings bytesMax(long bytes) {
        return new QueueSettings(values.with("bytesMax", bytes));
    }

    /** Sets the maximum number of messages that are received but not yet settled. */
    public QueueSettings inFlightMax(int count) {
        return new QueueSettings(values.with("inFlightMax", count));
    }

    /** Sets the effect of a failed message on its group. The default is {@link OnFailure#BLOCK}. */
    public QueueSettings onFailure(OnFailure action) {
        return new QueueSettings(values.with("onFailure", action));
    }

    /** Sets how long dead letters are kept. With zero, the default, they are kept indefinitely. */
    public QueueSettings keepDead(Duration time) {
        return new QueueSettings(values.with("keepDead", time));
    }

    /** Subscribes the queue to a topic, which cannot be changed later. The queue must have one shard. */
    public QueueSettings topic(String name) {
        return new QueueSettings(values.with("topic", name));
    }

    /** Returns the topic, if one is set. */
    public Optional<String> topic() {
        return Optional.ofNullable((String) values.members().get("topic"));
    }

    /**
     * Sets the subjects that a subscription receives; all if there is no pattern. In a pattern such as {@code eu.*.paid},
     * {@code *} matches one word, and {@code #} any number of words.
     */
    public QueueSettings match(String... patterns) {
        return new QueueSettings(values.with("match", patterns.length == 0 ? List.of("#") : List.of(patterns)));
    }

    /** Lets a subscription receive no further publications, so that it can be drained before it is deleted. */
    public QueueSettings matchNothing() {
        return new QueueSettings(values.with("match", List.of()));
    }

    /** Sets the action of a full subscription. The default is to reject, except for temporary queues. */
    public QueueSettings whenFull(WhenFull action) {
        return new QueueSettings(values.with("whenFull", action));
    }

    /**
     * Limits the messages in flight of each group, and makes groups unordered. The limit can be changed later, but
     * neither added nor removed.
     */
    public QueueSettings groupConcurrency(int count) {
        return new QueueSettings(values.with("groupConcurrency", count));
    }

    /** Limits the deliveries of the queue, including redeliveries. The queue must have one shard. */
    public QueueSettings rate(Rate limit) {
        return new QueueSettings(values.with("rate", limit.toJson()));
    }

    /** Limits the deliveries of each group, including redeliveries. */
    public QueueSettings groupRate(Rate limit) {
        return new QueueSettings(values.with("groupRate", limit.toJson()));
    }

    /** Sets the maximum number of messages of each group, including dead letters. By default there is none. */
    public QueueSettings groupMessagesMax(long count) {
        return new QueueSettings(values.with("groupMessagesMax", count));
    }

    /** Returns a merge patch, in which a rate with the default burst resets an earlier burst. */
    Map<String, Object> toPatch() {
        var patch = new LinkedHashMap<>(values.members());
        for (var name : List.of("rate", "groupRate")) {
            if (patch.get(name) instanceof Map<?, ?> rate) {
                var whole = new LinkedHashMap<Object, @Nullable Object>(rate);
                whole.putIfAbsent("burst", null);
                patch.put(name, whole);
            }
        }
        return patch;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof QueueSettings settings && values.equals(settings.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    @Override
    public String toString() {
        return "QueueSettings" + values.members();
    }
}
