package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that the workers of a queue have received for its stopped listeners. They stay hidden, so that the workers
 * reach those behind them, and a listener that starts gets them at once. Each is released from time to time, because another
 * instance may run its listener. The rest of a larger backlog is delayed on the server.
 *
 * <p>A released message returns to the front of the queue. The releases are therefore paced by their own duration, so that a
 * backlog of any size, on any network, leaves the workers time for other messages.
 */
final class WaitingMessages {

    private static final Logger LOG = LoggerFactory.getLogger(WaitingMessages.class);

    private static final int CAPACITY = 100;

    /** Each attempt waits longer by this factor, so that the releases do not use up the default {@code attemptsMax}. */
    private static final double GROWTH = 1.2;

    private static final double WAIT_SECONDS_MAX = Duration.ofDays(1).toSeconds();

    /** A release and the receive that follows it take about a quarter of a worker's time at most. */
    private static final int PACING_FACTOR = 8;

    private final Map<ReceivedMessage, Long> releaseNanos = new ConcurrentHashMap<>();

    /** The earliest time at which a message that is added now may return. Each release postpones it. */
    private final AtomicLong pacedNanos = new AtomicLong(System.nanoTime());

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    void add(String queue, ReceivedMessage message) {
        if (releaseNanos.size() < CAPACITY) {
            releaseNanos.put(message, System.nanoTime() + waitNanos(message, 1));
            return;
        }
        if (!hasWarned.getAndSet(true)) {
            LOG.warn("Delaying the backlog of a stopped listener of {}; start it, or use separate queues", queue);
        }
        // Without jitter, the messages would return together, and a busy instance would get only one of them.
        var delay =
                Duration.ofNanos(waitNanos(message, ThreadLocalRandom.current().nextDouble(0.5, 1.5)));
        pace(() -> message.release(delay));
    }

    /**
     * Releases the messages that are wanted or have waited long enough.
     *
     * @param settle runs the release of a message, and handles its failure
     */
    void release(Predicate<ReceivedMessage> isWanted, BiConsumer<ReceivedMessage, Runnable> settle) {
        releaseNanos.forEach((message, nanos) -> {
            boolean isOver = System.nanoTime() - nanos >= 0 || message.isLost();
            if ((isOver || isWanted.test(message)) && releaseNanos.remove(message) != null) {
                settle.accept(message, () -> pace(message::release));
            }
        });
    }

    private long waitNanos(ReceivedMessage message, double jitter) {
        double seconds = jitter * Math.min(Math.pow(GROWTH, message.attempt()), WAIT_SECONDS_MAX);
        return Math.max((long) (seconds * 1e9), pacedNanos.get() - System.nanoTime());
    }

    private void pace(Runnable release) {
        long start = System.nanoTime();
        release.run();
        long pause = PACING_FACTOR * (System.nanoTime() - start);
        pacedNanos.updateAndGet(nanos -> start + Math.max(nanos - start, 0) + pause);
    }
}
