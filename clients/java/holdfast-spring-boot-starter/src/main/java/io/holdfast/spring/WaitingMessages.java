package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The messages that the workers of a queue have received for its stopped listeners. They stay hidden, so that the workers
 * reach those behind them. Each is released from time to time, because another instance may run its listener.
 */
final class WaitingMessages {

    private static final int CAPACITY = 100;

    /** Each attempt waits longer by this factor, so that the releases do not use up the default {@code attemptsMax}. */
    private static final double GROWTH = 1.2;

    private final Map<ReceivedMessage, Long> arrivalNanos = new ConcurrentHashMap<>();

    void add(ReceivedMessage message) {
        arrivalNanos.put(message, System.nanoTime());
    }

    boolean isFull() {
        return arrivalNanos.size() >= CAPACITY;
    }

    /** Removes the messages that are wanted or have waited long enough, and passes each to the given action. */
    void remove(Predicate<ReceivedMessage> isWanted, Consumer<ReceivedMessage> release) {
        arrivalNanos.forEach((message, nanos) -> {
            double seconds = (System.nanoTime() - nanos) / 1e9;
            boolean isOver = seconds >= Math.pow(GROWTH, message.attempt()) || message.isLost();
            if ((isOver || isWanted.test(message)) && arrivalNanos.remove(message) != null) {
                release.accept(message);
            }
        });
    }
}
