package io.holdfast.spring;

import io.holdfast.client.HoldfastException;
import io.holdfast.client.MessageDetails;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.ReceivedMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the messages of a queue's stopped listeners on the server, and ends the delays when a listener starts. Without a
 * delay, a released message would return to the front of the queue, and hide those behind it.
 */
final class DeferredMessages {

    private static final Logger LOG = LoggerFactory.getLogger(DeferredMessages.class);

    /** Small, because another instance may run the listener, but enough not to use up the default {@code attemptsMax}. */
    private static final double GROWTH = 1.2;

    /** The messages of a backlog return at this interval, which leaves the workers time for the other listeners. */
    private static final long SPACING_MILLIS = 250;

    /** Limits the spacing of early attempts, which the listener in another instance may have missed only by chance. */
    private static final double SPACING_GROWTH = 5;

    private static final Duration SPACING_MAX = Duration.ofMinutes(5);
    private static final Duration DELAY_MIN = Duration.ofSeconds(1);
    private static final Duration DELAY_MAX = Duration.ofDays(1);

    /** The number of delayed messages that a starting listener examines. */
    private static final int BROWSE_MAX = 10_000;

    private final Supplier<MessageQueue> queue;
    private final ScheduleRouter router;

    /** When the last message of the backlog returns. */
    private long backlogEndMillis = Long.MIN_VALUE;

    DeferredMessages(Supplier<MessageQueue> queue, ScheduleRouter router) {
        this.queue = queue;
        this.router = router;
    }

    /** Releases a message that the given listener has received for a stopped one. */
    void defer(ListenerEndpoint receiver, ReceivedMessage message) {
        long delay = nextDelayMillis(message.attempt(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        // A release does not extend the time to live, but ending the delay shortens it by the rest of the delay.
        long limit = ttlOf(message).map(ttl -> ttl.toMillis() / 2).orElse(delay);
        message.release(Duration.ofMillis(Math.max(DELAY_MIN.toMillis(), Math.min(delay, limit))));
        if (router.route(receiver, message).isPresent()) {
            deliverNow(message.id()); // its listener has started meanwhile, and may have missed it
        }
    }

    /** Returns the delay for a message, and reserves its place in the backlog. */
    synchronized long nextDelayMillis(int attempt, long nowMillis) {
        long spaced = Math.max(backlogEndMillis, nowMillis) + SPACING_MILLIS - nowMillis;
        if (spaced > longestDelayMillis(attempt)) {
            return longestDelayMillis(attempt);
        }
        backlogEndMillis = nowMillis + spaced;
        return Math.max(spaced, growingMillis(GROWTH, attempt, DELAY_MAX));
    }

    private static long longestDelayMillis(long attempt) {
        return Math.max(growingMillis(GROWTH, attempt, DELAY_MAX), growingMillis(SPACING_GROWTH, attempt, SPACING_MAX));
    }

    private static long growingMillis(double growth, long attempt, Duration max) {
        return (long) Math.min(1_000 * Math.pow(growth, (double) attempt), (double) max.toMillis());
    }

    private Optional<Duration> ttlOf(ReceivedMessage message) {
        try {
            return queue.get().details(message.id()).flatMap(MessageDetails::ttl);
        } catch (HoldfastException e) {
            LOG.debug("Cannot read the time to live of {}", message, e);
            return Optional.empty();
        }
    }

    /** Makes the deferred messages of a listener ready, whichever instance has deferred them. Does not block. */
    synchronized void resume(ListenerEndpoint started) {
        if (router.isShared()) {
            backlogEndMillis = Long.MIN_VALUE;
            var thread = new Thread(() -> deliverAll(started), started.id() + "-resume");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void deliverAll(ListenerEndpoint started) {
        try {
            queue.get().delayedMessages(BROWSE_MAX).stream()
                    .filter(DeferredMessages::isDeferred)
                    .takeWhile(listed -> router.isRunning(started))
                    .flatMap(listed -> queue.get().details(listed.id()).stream())
                    .filter(message -> isDeferred(message) && router.accepts(started, message.attributes()))
                    .forEach(message -> deliverNow(message.id()));
        } catch (RuntimeException e) {
            boolean isMissing =
                    e instanceof HoldfastException problem && problem.code().equals("queue-unknown");
            if (!isMissing && router.isRunning(started)) {
                LOG.warn("{} will get its waiting messages only after their delay: {}", started.method(), e.toString());
            }
        }
    }

    /** Excludes the delay of a sender, which precedes the first attempt, a back-off, and a delay that is too long. */
    private static boolean isDeferred(MessageDetails message) {
        var status = message.status();
        return status.state().equals("delayed")
                && status.attempts() > 0
                && status.failures() == 0
                && message.remaining().toMillis() <= longestDelayMillis(status.attempts());
    }

    private void deliverNow(String id) {
        try {
            queue.get().deliverNow(id);
        } catch (HoldfastException e) {
            if (!e.code().startsWith("message-")) { // otherwise, it is in flight, dead or gone
                throw e;
            }
        }
    }
}
