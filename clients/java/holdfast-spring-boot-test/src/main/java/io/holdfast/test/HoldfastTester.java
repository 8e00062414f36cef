package io.holdfast.test;

import io.holdfast.client.ClientStatistics;
import io.holdfast.client.Holdfast;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.springframework.util.Assert;

/**
 * Observes and disturbs the application under test. {@link AutoConfigureHoldfast} provides it as a bean. Its methods
 * take names as they appear in the application's annotations, without prefix.
 */
public final class HoldfastTester {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 20;

    private final String url;
    private final NodeRequests node;
    private final String namePrefix;
    private final String queuePrefix;
    private final Supplier<Stream<Holdfast>> clients;

    HoldfastTester(String url, String namePrefix, String queuePrefix, Supplier<Stream<Holdfast>> clients) {
        this.url = url;
        this.namePrefix = namePrefix;
        this.queuePrefix = queuePrefix;
        this.clients = clients;
        node = new NodeRequests(url);
    }

    /** Returns the URL of the node. */
    public String url() {
        return url;
    }

    /** Returns the prefix of this context's locks and caches, for use with the {@link Holdfast} bean. */
    public String namePrefix() {
        return namePrefix;
    }

    /** Returns the prefix of this context's queues and topics, for use with the {@link Holdfast} bean. */
    public String queuePrefix() {
        return queuePrefix;
    }

    /** Calls {@link #awaitDrained(Duration, String...)} with a timeout of 60 seconds. */
    public void awaitDrained(String... queues) {
        awaitDrained(TIMEOUT, queues);
    }

    /**
     * Waits until none of the queues has a ready, delayed or in-flight message. Dead letters may remain.
     *
     * @throws AssertionError if the timeout elapses, or a queue does not exist
     */
    public void awaitDrained(Duration timeout, String... queues) {
        Assert.notEmpty(queues, "name at least one queue");
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            var states = statesOf(queues);
            // The second reading detects a message that a listener has passed to a queue that was read earlier.
            if (states.stream().allMatch(NodeRequests.QueueState::isDrained) && states.equals(statesOf(queues))) {
                return;
            }
            pause(deadline, () -> "not drained within " + timeout.toMillis() + " ms: " + states);
        }
    }

    /**
     * Returns the number of dead letters in the queue.
     *
     * @throws AssertionError if the queue does not exist
     */
    public long deadLetters(String queue) {
        return node.queue(queuePrefix + queue).dead();
    }

    /**
     * Force-releases a lock that this context holds, and waits until its client has noticed
     * the loss. The thread that holds the lock may call this method, for example from a mock.
     *
     * @throws AssertionError if the application does not hold the lock
     */
    public synchronized void loseLock(String name) {
        var lock = namePrefix + name;
        long lostBefore = sum(ClientStatistics::locksLost);
        long holders = sum(ClientStatistics::locksHeld) == 0 ? 0 : node.forceRelease(lock);
        if (holders == 0) {
            throw new AssertionError(
                    "no Holdfast bean holds the lock " + lock + "; call loseLock while the locked code is running");
        }
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (sum(ClientStatistics::locksLost) < lostBefore + holders) {
            pause(deadline, () -> "the lock " + lock + " had a holder that is not a Holdfast bean of this context");
        }
    }

    private List<NodeRequests.QueueState> statesOf(String... queues) {
        return Stream.of(queues).map(queue -> node.queue(queuePrefix + queue)).toList();
    }

    private long sum(ToLongFunction<ClientStatistics> counter) {
        return clients.get().map(Holdfast::statistics).mapToLong(counter).sum();
    }

    private static void pause(long deadline, Supplier<String> failure) {
        if (System.nanoTime() - deadline >= 0) {
            throw new AssertionError(failure.get());
        }
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for the application", e);
        }
    }
}
