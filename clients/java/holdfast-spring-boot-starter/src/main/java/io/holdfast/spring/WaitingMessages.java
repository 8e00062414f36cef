package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that the workers of a queue have received for its stopped listeners. They stay hidden, so that the workers
 * reach those behind them, and a listener that starts gets them at once. Each is released from time to time, because another
 * instance may run its listener. The rest of a larger backlog is delayed on the server.
 */
final class WaitingMessages {

    private static final Logger LOG = LoggerFactory.getLogger(WaitingMessages.class);

    private static final int CAPACITY = 100;

    /** Each attempt waits longer by this factor, so that the releases do not use up the default {@code attemptsMax}. */
    private static final double GROWTH = 1.2;

    private static final double BACKOFF_SECONDS_MAX = 60;

    private static final double WAIT_SECONDS_MAX = Duration.ofDays(1).toSeconds();

    private final Map<ReceivedMessage, Long> releaseNanos = new ConcurrentHashMap<>();

    /** Whether the backlog has exceeded the capacity since it was last empty. */
    private volatile boolean hasOverflowed;

    void add(String queue, ReceivedMessage message) {
        int size = releaseNanos.size();
        if (size >= CAPACITY && !hasOverflowed) {
            LOG.warn("Delaying the backlog of a stopped listener of {}; start it, or use separate queues", queue);
        }
        hasOverflowed = size >= CAPACITY || (hasOverflowed && size > 0);
        if (size < CAPACITY) {
            releaseNanos.put(message, System.nanoTime() + waitOf(message).toNanos());
        } else {
            message.release(waitOf(message));
        }
    }

    private Duration waitOf(ReceivedMessage message) {
        double grown = Math.min(Math.pow(GROWTH, message.attempt()), WAIT_SECONDS_MAX);
        double seconds = hasOverflowed ? Math.max(grown, backoffSeconds(message)) : grown;
        return Duration.ofMillis((long) (seconds * 1000));
    }

    /**
     * Without a backoff, the releases of a large backlog would keep the workers from other messages. Without its jitter, the
     * messages would return together, and a busy instance would get only one of them.
     */
    private static double backoffSeconds(ReceivedMessage message) {
        double seconds = Math.min(Math.pow(2, message.attempt()), BACKOFF_SECONDS_MAX);
        return ThreadLocalRandom.current().nextDouble(seconds / 2, seconds);
    }

    /** Removes the messages that are wanted or have waited long enough, and passes each to the given action. */
    void remove(Predicate<ReceivedMessage> isWanted, Consumer<ReceivedMessage> release) {
        releaseNanos.forEach((message, nanos) -> {
            boolean isOver = System.nanoTime() - nanos >= 0 || message.isLost();
            if ((isOver || isWanted.test(message)) && releaseNanos.remove(message) != null) {
                release.accept(message);
            }
        });
    }
}
