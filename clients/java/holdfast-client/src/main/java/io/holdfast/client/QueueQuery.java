package io.holdfast.client;

/** Selects and orders queues. Instances are immutable; each method returns a modified copy. */
public final class QueueQuery {

    final Settings values;

    private QueueQuery(Settings values) {
        this.values = values;
    }

    /** Selects all queues, ordered by name. */
    public static QueueQuery all() {
        return new QueueQuery(Settings.NONE.with("stats", true));
    }

    /** Selects the queues whose names have this prefix. */
    public QueueQuery prefix(String text) {
        return new QueueQuery(values.with("prefix", text));
    }

    /** Selects the subscriptions of a topic. */
    public QueueQuery topic(String name) {
        return new QueueQuery(values.with("topic", name));
    }

    /** Selects the queues whose name or topic contains each of the words, in any case. */
    public QueueQuery search(String words) {
        return new QueueQuery(values.with("search", words));
    }

    /** Orders by a key of the HTTP API, such as {@code ready} or {@code dead}. A leading minus reverses the order. */
    public QueueQuery sort(String key) {
        return new QueueQuery(values.with("sort", key));
    }

    /** Returns at most this many queues. */
    public QueueQuery limit(int count) {
        return new QueueQuery(values.with("limit", count));
    }
}
