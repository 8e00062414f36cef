package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.FeatureBound;
import java.util.List;

/**
 * The messages that a queue gets from a topic.
 *
 * @param match patterns, one of which a message's {@link Subject} must match; empty for a queue that is being drained
 */
public record Subscription(TopicName topic, List<String> match, WhenFull whenFull) implements FeatureBound {

    public static final List<String> MATCH_ALL = List.of("#");

    private static final int LEVEL_6_PATTERNS_MAX = 16;

    /** What happens to a publication that the queue cannot accept. */
    public enum WhenFull {
        /** No queue gets the message. */
        REJECT,
        /** The other queues get the message. */
        SKIP
    }

    public Subscription {
        match = List.copyOf(match);
        Bounds.check("the number of patterns in \"match\"", match.size(), 0, QueueLimits.PATTERNS_MAX);
        match.forEach(Subject::checkPattern);
        int words = match.stream().map(Subject::words).mapToInt(List::size).sum();
        Bounds.check("the number of words in \"match\"", words, 0, QueueLimits.PATTERN_WORDS_MAX);
    }

    public boolean skips() {
        return whenFull == WhenFull.SKIP;
    }

    public boolean matchesAny(List<Subject> subjects) {
        return match.stream()
                .map(Subject::words)
                .anyMatch(pattern -> subjects.stream().anyMatch(subject -> subject.matches(pattern)));
    }

    @Override
    public int featureLevel() {
        return match.isEmpty() || match.size() > LEVEL_6_PATTERNS_MAX ? ISOLATION : TOPICS;
    }
}
