package io.holdfast.queue;

import io.holdfast.core.Bounds;
import java.util.List;

/**
 * The messages that a queue gets from a topic.
 *
 * @param match patterns, one of which a message's {@link Subject} must match
 */
public record Subscription(TopicName topic, List<String> match, WhenFull whenFull) {

    public static final List<String> MATCH_ALL = List.of("#");

    /** What happens to a publication while the queue is full or paused. */
    public enum WhenFull {
        /** No queue gets the message. */
        REJECT,
        /** The other queues get the message. */
        SKIP
    }

    public Subscription {
        match = List.copyOf(match);
        Bounds.check("the number of patterns in \"match\"", match.size(), 1, QueueLimits.PATTERNS_MAX);
        match.forEach(Subject::checkPattern);
    }
}
