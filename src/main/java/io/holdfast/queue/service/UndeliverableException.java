package io.holdfast.queue.service;

import io.holdfast.web.ProblemException;
import java.util.List;

/** Messages have been received from a shard, but this node has no memory for their payloads. */
final class UndeliverableException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ProblemException refusal;
    private final transient List<ReceivedMessage> toRequeue;

    /** @param toRequeue without their payloads, which must not be retained while the messages are requeued */
    UndeliverableException(ProblemException refusal, List<ReceivedMessage> toRequeue) {
        super(refusal.getMessage(), null, false, false);
        this.refusal = refusal;
        this.toRequeue = toRequeue;
    }

    ProblemException refusal() {
        return refusal;
    }

    List<ReceivedMessage> toRequeue() {
        return toRequeue;
    }
}
