package io.holdfast.queue.web;

import io.holdfast.queue.service.ShardFigures;

/** A statistic by which queues can be sorted. */
enum QueueStatistic {
    READY("ready"),
    IN_FLIGHT("inFlight"),
    DELAYED("delayed"),
    DEAD("dead"),
    BYTES("bytes"),
    OLDEST_READY("oldestReadyMillis"),
    OLDEST_BLOCKED("oldestBlockedMillis"),
    USED("usedPercent");

    private final String field;

    QueueStatistic(String field) {
        this.field = field;
    }

    /** The name in the API. */
    String field() {
        return field;
    }

    long of(ShardFigures shard) {
        return switch (this) {
            case READY -> shard.view().ready();
            case IN_FLIGHT -> shard.view().inFlight();
            case DELAYED -> shard.view().delayed();
            case DEAD -> shard.view().dead();
            case BYTES -> shard.view().bytes();
            case OLDEST_READY -> shard.view().oldestReadyMillis();
            case OLDEST_BLOCKED -> shard.oldestBlockedMillis();
            case USED -> shard.usedPercent();
        };
    }

    /** Whether the value grows with time alone. */
    boolean isAge() {
        return this == OLDEST_READY || this == OLDEST_BLOCKED;
    }

    /** Combines the values of two shards. */
    long combine(long one, long other) {
        return isAge() || this == USED ? Math.max(one, other) : one + other;
    }
}
