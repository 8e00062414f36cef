package io.holdfast.client;

/**
 * A queue with the number of its messages in each state.
 *
 * @param topic the topic of a subscription, or an empty string
 * @param isFull whether a shard has reached a limit on its messages or bytes
 * @param isComplete whether the numbers include all shards
 */
public record QueueSummary(
        String name,
        String topic,
        long ready,
        long inFlight,
        long delayed,
        long dead,
        long bytes,
        boolean isFull,
        boolean isComplete) {

    static QueueSummary of(JsonObject queue) {
        var stats = queue.object("stats");
        return new QueueSummary(
                queue.requiredText("queue"),
                queue.text("topic"),
                stats.number("ready", 0),
                stats.number("inFlight", 0),
                stats.number("delayed", 0),
                stats.number("dead", 0),
                stats.number("bytes", 0),
                stats.isTrue("full"),
                stats.list("unavailableGroups").isEmpty());
    }
}
