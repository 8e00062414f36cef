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
 * <p>A released message returns to the front of the queue. The returns are therefore spaced by a multiple of the duration of
 * a release, so that a backlog of any size, on any network, leaves the workers time for other messages.
 */
final class WaitingMessages {

    private static final Logger LOG = LoggerFactory.getLogger(WaitingMessages.class);

    private static final int CAPACITY = 100;

    /** Each attempt waits longer by this factor, so that the releases do not use up the default {@code attemptsMax}. */
    private static final double GROWTH = 1.2;

    private static final double WAIT_SECONDS_MAX = Duration.ofDays(1).toSeconds();

    /** A return costs a worker two calls, so the backlog takes at most half of the free workers' time. */
    private static final int RELEASES_PER_RETURN = 4;

    private final Map<ReceivedMessage, Long> dueNanos = new ConcurrentHashMap<>();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** The time that was reserved for the latest return. */
    private final AtomicLong slotNanos = new AtomicLong(System.nanoTime());

    /** Approaches the median duration of a release in small steps, so that one stalled call has little effect. */
    private final AtomicLong releaseNanos = new AtomicLong(Duration.ofMillis(1).toNanos());

    void add(String queue, ReceivedMessage message, int freeWorkers) {
        // Only a message that has come back shows that no other instance is taking the backlog.
        long spacing = message.attempt() > 1 ? RELEASES_PER_RETURN * releaseNanos.get() / freeWorkers : 0;
        long waitNanos = Math.max(backoffNanos(message), reserveSlot(spacing));
        if (dueNanos.size() < CAPACITY) {
            dueNanos.put(message, System.nanoTime() + waitNanos);
            return;
        }
        if (!hasWarned.getAndSet(true)) {
            LOG.warn("Delaying the backlog of a stopped listener of {}; start it, or use separate queues", queue);
        }
        measure(() -> message.release(Duration.ofNanos(waitNanos)));
    }

    /**
     * Releases the messages that are wanted or due.
     *
     * @param settle runs the release of a message, and handles its failure
     */
    void release(Predicate<ReceivedMessage> isWanted, BiConsumer<ReceivedMessage, Runnable> settle) {
        dueNanos.forEach((message, nanos) -> {
            boolean isOver = System.nanoTime() - nanos >= 0 || message.isLost();
            if ((isOver || isWanted.test(message)) && dueNanos.remove(message) != null) {
                settle.accept(message, () -> measure(message::release));
            }
        });
    }

    /** Returns the time until the next message is due, or the given limit if that is shorter. */
    Duration untilDue(Duration limit) {
        long now = System.nanoTime();
        long nanos = dueNanos.values().stream().mapToLong(due -> due - now).reduce(limit.toNanos(), Math::min);
        return Duration.ofNanos(Math.max(nanos, 0));
    }

    /** Without jitter, the messages would return together, and a busy instance would get only one of them. */
    private static long backoffNanos(ReceivedMessage message) {
        double seconds = Math.min(Math.pow(GROWTH, message.attempt()), WAIT_SECONDS_MAX);
        return (long) (seconds * ThreadLocalRandom.current().nextDouble(0.5, 1.5) * 1e9);
    }

    /** Returns the nanoseconds until the slot. */
    private long reserveSlot(long spacing) {
        long now = System.nanoTime();
        return slotNanos.updateAndGet(slot -> now + Math.max(slot - now, 0) + spacing) - now;
    }

    private void measure(Runnable release) {
        long start = System.nanoTime();
        release.run();
        long sample = System.nanoTime() - start;
        releaseNanos.updateAndGet(nanos -> Math.max(nanos * 4 / 5, Math.min(sample, nanos * 5 / 4)));
    }
}
