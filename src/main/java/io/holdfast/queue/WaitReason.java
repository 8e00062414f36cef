package io.holdfast.queue;

/** Why a ready message cannot be received. The order is part of the wire format. */
public enum WaitReason {
    /** Receiving is paused. */
    PAUSED,
    /** The shard has its share of {@code inFlightMax} in flight. */
    IN_FLIGHT_LIMIT,
    RATE,
    /** An earlier message of its ordered group is in flight. */
    GROUP_ORDER,
    /** An earlier message of its ordered group is delayed. */
    GROUP_DELAY,
    GROUP_CONCURRENCY,
    GROUP_RATE,
    /** Receiving from its group is paused. */
    GROUP_PAUSED,
    /** The message is delayed until an earlier run of its schedule ends. Occurs only from feature level 8. */
    SCHEDULE_OVERLAP
}
