package io.holdfast.queue.shard;

import java.util.List;

/** Why a message is a dead letter. The order must not change, because message headers in storage have the ordinal. */
enum DeadLetterReason {
    NONE(""),
    FAILURES("failures"),
    ATTEMPTS("attempts"),
    EXPIRED("expired"),
    GROUP("group"),
    /** A consumer dead-lettered the message, and may have given a reason. */
    BURIED("buried");

    private static final List<DeadLetterReason> ALL = List.of(values());

    /** The reason in the API, unless the consumer gave one. */
    final String reason;

    DeadLetterReason(String reason) {
        this.reason = reason;
    }

    static DeadLetterReason of(int flags) {
        return ALL.get(flags >>> MessageFlags.CAUSE_SHIFT & MessageFlags.CAUSE);
    }
}
