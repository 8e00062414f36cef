package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The messages that the workers of a queue have received for its stopped listeners. They stay hidden, so that the workers
 * reach those behind them, and a listener that starts gets them at once. Each is released from time to time, because another
 * instance may run its listener. The rest of a larger backlog is delayed on the server.
 */
final class WaitingMessages {

    private static final int CAPACITY = 100;

    /** Each attempt waits longer by this factor, so that the releases do not use up the default {@code attemptsMax}. */
    private static final double GROWTH = 1.2;

    /** Up to this time, the wait doubles instead, or releasing a backlog would keep the workers from other messages. */
    private static final double DOUBLING_SECONDS_MAX = 60;

    private static final double WAIT_SECONDS_MAX = Duration.ofDays(1).toSeconds();

    private final Map<ReceivedMessage, Long> arrivalNanos = new ConcurrentHashMap<>();

    void add(ReceivedMessage message) {
        if (arrivalNanos.size() < CAPACITY) {
            arrivalNanos.put(message, System.nanoTime());
        } else {
            message.release(waitOf(message));
        }
    }

    private static Duration waitOf(ReceivedMessage message) {
        double doubled = Math.min(Math.pow(2, message.attempt()), DOUBLING_SECONDS_MAX);
        double grown = Math.min(Math.pow(GROWTH, message.attempt()), WAIT_SECONDS_MAX);
        return Duration.ofSeconds((long) Math.max(doubled, grown));
    }

    /** Removes the messages that are wanted or have waited long enough, and passes each to the given action. */
    void remove(Predicate<ReceivedMessage> isWanted, Consumer<ReceivedMessage> release) {
        arrivalNanos.forEach((message, nanos) -> {
            boolean isOver = System.nanoTime() - nanos >= waitOf(message).toNanos() || message.isLost();
            if ((isOver || isWanted.test(message)) && arrivalNanos.remove(message) != null) {
                release.accept(message);
            }
        });
    }
}
