package io.holdfast.bench;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** An operation that {@link FeaturesCommand} times with two sizes of input, and the peer that does the same job. */
enum Feature {
    LOCK("lock, unlock", "callers", 1, 100, "redis"),
    CONTENDED("one lock", "callers", 1, 100, null),
    SEMAPHORE("semaphore", "callers", 1, 100, null),
    ELECTION("campaign, resign", "bytes", 10, 1_000, null),
    MEMBERS("list group", "members", 5, 500, null),
    MESSAGE("send, handle", "bytes", 1_000, 100_000, "rabbitmq"),
    MESSAGES("send, handle many", "messages", 10, 1_000, "rabbitmq"),
    TOPIC("publish", "queues", 1, 100, "rabbitmq"),
    SCHEDULES("list schedules", "schedules", 5, 500, null),
    HIT("hit", "bytes", 1_000, 100_000, "redis"),
    COPIED_HIT("copied hit", "bytes", 1_000, 100_000, "redis"),
    WRITE("write", "bytes", 1_000, 100_000, "redis"),
    COPIED_WRITE("copied write", "holders", 1, 16, "redis"),
    COUNTER("increment", "callers", 1, 100, "redis"),
    READ_MANY("read many", "entries", 10, 1_000, "redis"),
    WRITE_MANY("write many", "entries", 10, 1_000, "redis"),
    CLEAR("write many, clear", "entries", 10, 1_000, "redis"),
    LOAD("miss, load", "bytes", 1_000, 100_000, "redis");

    final String label;
    final String unit;
    final List<Integer> sizes;
    final @Nullable String peer;

    Feature(String label, String unit, int small, int large, @Nullable String peer) {
        this.label = label;
        this.unit = unit;
        this.sizes = List.of(small, large);
        this.peer = peer;
    }

    /** The name of the lock, queue, cache or other resource for this size. */
    String resource(int size) {
        return this + "-" + size;
    }

    /** The name on the command line and in the programs. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
