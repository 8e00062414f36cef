package io.holdfast.cluster;

import io.holdfast.concurrent.Timeouts;
import io.holdfast.core.Event;
import io.holdfast.core.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The threads of this node that wait for an event on a topic (Request Waiting List). Wait queue positions are
 * replicated state: only the waiting threads are lost with this node.
 */
public final class TopicWaiters {

    /** A waiter for the next event on a topic. It is single-use; register a new one for the next. */
    public static final class Parked {
        private final CompletableFuture<Boolean> woken = new CompletableFuture<>();

        /** Waits at most this many nanoseconds; false if no event came. */
        public boolean await(long nanos) throws InterruptedException {
            return Timeouts.await(woken, nanos);
        }
    }

    private final ConcurrentHashMap<Topic, List<Parked>> parked = new ConcurrentHashMap<>();

    /** Registers a waiter. Call this before reading the state, so that no later event is missed. */
    public Parked park(Topic topic) {
        return park(topic, new Parked());
    }

    /** Registers one waiter for the next event on any of the topics. It must {@link #leave} each of them. */
    public Parked parkAll(List<Topic> topics) {
        var waiter = new Parked();
        topics.forEach(topic -> park(topic, waiter));
        return waiter;
    }

    private Parked park(Topic topic, Parked waiter) {
        parked.compute(topic, (_, waiters) -> {
            var list = waiters == null ? new ArrayList<Parked>(1) : waiters;
            list.add(waiter);
            return list;
        });
        return waiter;
    }

    public void leave(Topic topic, Parked waiter) {
        parked.computeIfPresent(topic, (_, waiters) -> {
            waiters.remove(waiter);
            return waiters.isEmpty() ? null : waiters;
        });
    }

    /** Wakes the waiters of the events' topics. Called after the state has changed. */
    public void wake(List<? extends Event> events) {
        if (parked.isEmpty()) {
            return;
        }
        for (var event : events) {
            var waiters = parked.remove(event.topic());
            if (waiters != null) {
                waiters.forEach(waiter -> waiter.woken.complete(true));
            }
        }
    }

    /** Wakes all waiters, because the state was replaced by a snapshot or the node stops. */
    public void wakeAll() {
        for (var topic : List.copyOf(parked.keySet())) {
            var waiters = parked.remove(topic);
            if (waiters != null) {
                waiters.forEach(waiter -> waiter.woken.complete(true));
            }
        }
    }
}
