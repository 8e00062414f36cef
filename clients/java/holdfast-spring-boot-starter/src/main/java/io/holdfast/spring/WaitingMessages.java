package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that the workers of a queue have received for its stopped listeners. They stay hidden, so that the workers
 * reach those behind them, and a listener that starts gets them at once. Each is offered to other instances from time to
 * time, because one of them may run its listener. The rest of a larger backlog is delayed on the server.
 *
 * <p>A released message returns to the front of the queue. A worker therefore makes offers only once it has passed the
 * backlog. The delayed messages return at intervals of several round trips, so that it can pass any backlog on any network.
 */
final class WaitingMessages {

    private static final Logger LOG = LoggerFactory.getLogger(WaitingMessages.class);

    private static final int CAPACITY = 100;

    /** Each attempt waits longer by this factor, so that the releases do not use up the default {@code attemptsMax}. */
    private static final double GROWTH = 1.2;

    /** With the jitter, this stays below the longest delay that the server accepts. */
    private static final double WAIT_SECONDS_MAX = Duration.ofDays(200).toSeconds();

    /** Longer than a poll, so workers that have not checked the messages for this time are running methods. */
    private static final long BUSY_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long WATCH_NANOS = Duration.ofSeconds(1).toNanos();

    /** A return costs a worker two calls, so the delayed messages take at most half of the free workers' time. */
    private static final int ROUND_TRIPS_PER_RETURN = 4;

    private final String queue;
    private final IntSupplier freeWorkers;
    private final Map<ReceivedMessage, Long> dueNanos = new ConcurrentHashMap<>();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** The time that was reserved for the latest return. */
    private final AtomicLong slotNanos = new AtomicLong(System.nanoTime());

    /** Approaches the median duration of a release in small steps, so that one stalled call has little effect. */
    private final AtomicLong roundTripNanos =
            new AtomicLong(Duration.ofMillis(1).toNanos());

    private volatile long checkedNanos;
    private boolean isWatching;

    WaitingMessages(String queue, IntSupplier freeWorkers) {
        this.queue = queue;
        this.freeWorkers = freeWorkers;
    }

    /** Adds a message. If there are too many, the one that is due first is delayed on the server. */
    void add(ReceivedMessage message) {
        double seconds = Math.min(Math.pow(GROWTH, message.attempt()), WAIT_SECONDS_MAX);
        dueNanos.put(message, System.nanoTime() + (long) (seconds * 1e9));
        startWatching();
        removeExcess().ifPresent(excess -> delay(excess.getKey(), excess.getValue()));
    }

    /** Releases the messages that are wanted or lost. */
    void release(Predicate<ReceivedMessage> isWanted) {
        checkedNanos = System.nanoTime();
        dueNanos.keySet().stream().filter(isWanted.or(ReceivedMessage::isLost)).forEach(this::release);
    }

    /**
     * Releases the messages that are due, for other instances. Receiving them all again would occupy the workers, so while
     * the backlog fills the capacity, a worker offers only one. If another instance takes those, the others follow.
     */
    void offer() {
        boolean isFull = dueNanos.size() + freeWorkers.getAsInt() > CAPACITY;
        dueNanos.entrySet().stream()
                .filter(entry -> isDue(entry.getValue()))
                .limit(isFull ? 1 : CAPACITY)
                .forEach(entry -> release(entry.getKey()));
    }

    boolean isOfferDue() {
        return dueNanos.values().stream().anyMatch(WaitingMessages::isDue);
    }

    Duration roundTrip() {
        return Duration.ofNanos(roundTripNanos.get());
    }

    private static boolean isDue(long nanos) {
        return System.nanoTime() - nanos >= 0;
    }

    private synchronized void startWatching() {
        if (!isWatching) {
            var thread = new Thread(this::offerWhileWorkersAreBusy, queue + "-offers");
            thread.setDaemon(true);
            thread.start();
            isWatching = true;
        }
    }

    private synchronized boolean continueWatching() {
        isWatching = !dueNanos.isEmpty();
        return isWatching;
    }

    private void offerWhileWorkersAreBusy() {
        while (continueWatching()) {
            LockSupport.parkNanos(WATCH_NANOS);
            dueNanos.forEach((message, due) -> {
                if (isDue(checkedNanos + BUSY_NANOS) && (isDue(due) || message.isLost())) {
                    release(message);
                }
            });
        }
    }

    private synchronized Optional<Map.Entry<ReceivedMessage, Long>> removeExcess() {
        while (dueNanos.size() > CAPACITY) {
            var first = dueNanos.entrySet().stream().min(Map.Entry.comparingByValue());
            if (first.isPresent() && dueNanos.remove(first.get().getKey()) != null) {
                return first;
            }
        }
        return Optional.empty();
    }

    private void delay(ReceivedMessage message, long due) {
        if (!hasWarned.getAndSet(true)) {
            LOG.warn("Delaying the backlog of a stopped listener of {}; start it, or use separate queues", queue);
        }
        // Only a message that has come back shows that no other instance is taking the backlog.
        long spacing =
                message.attempt() > 1 ? ROUND_TRIPS_PER_RETURN * roundTripNanos.get() / freeWorkers.getAsInt() : 0;
        long now = System.nanoTime();
        long slot = slotNanos.updateAndGet(latest -> now + Math.max(latest - now, 0) + spacing);
        // Without jitter, the messages would return together, and a busy instance would get only one of them.
        long remaining = (long) ((due - now) * ThreadLocalRandom.current().nextDouble(1, 1.5));
        send(message, () -> message.release(Duration.ofNanos(Math.max(remaining, slot - now))));
    }

    private void release(ReceivedMessage message) {
        if (dueNanos.remove(message) != null) {
            send(message, message::release);
        }
    }

    private void send(ReceivedMessage message, Runnable release) {
        long start = System.nanoTime();
        try {
            release.run();
        } catch (RuntimeException e) {
            LOG.warn("Could not release {}, which will be redelivered after its timeout: {}", message, e.toString());
            return;
        }
        long sample = System.nanoTime() - start;
        roundTripNanos.updateAndGet(nanos -> Math.max(nanos * 4 / 5, Math.min(sample, nanos * 5 / 4)));
    }
}
