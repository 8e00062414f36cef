package io.holdfast.queue;

/** The state of a message. */
public enum MessageState {
    /** The message can be received, or waits behind messages of its group that can. */
    READY,
    /** The message was received, is not settled yet, and is hidden from other consumers. */
    IN_FLIGHT,
    /** The message cannot be received yet: it was sent with a delay, or waits for its next attempt. */
    DELAYED,
    /**
     * A dead letter: it reached the failure or delivery limit, it expired, a consumer dead-lettered it, or an earlier
     * message of its group failed. Kept until it is redriven, purged or cancelled, or until the queue's {@code
     * keepDead} has passed.
     */
    DEAD
}
