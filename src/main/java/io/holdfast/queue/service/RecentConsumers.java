package io.holdfast.queue.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** Remembers, in memory, which consumers have sent receives to this node. */
final class RecentConsumers {

    /** Much longer than a receive can wait. */
    static final Duration RETENTION = Duration.ofMinutes(5);

    static final int CONSUMERS_MAX = 10_000;

    /** The activity of one consumer name from one address. */
    record Sighting(String consumer, String address, int waiting, long idleMillis) {}

    /** @param queue the birth of the queue */
    private record Key(long queue, String consumer, String address) {}

    /** The receives of a consumer. */
    final class Activity {

        private final AtomicInteger waiting = new AtomicInteger();
        private volatile long lastNanos = nanos.getAsLong();

        void beginWait() {
            waiting.incrementAndGet();
        }

        void endWait() {
            lastNanos = nanos.getAsLong();
            waiting.decrementAndGet();
        }

        private Sighting sighting(Key key) {
            int count = waiting.get();
            long last = lastNanos;
            long idleMillis = count > 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - last);
            return new Sighting(key.consumer(), key.address(), count, idleMillis);
        }
    }

    private final LongSupplier nanos;
    private final Cache<Key, Activity> activities;

    RecentConsumers(LongSupplier nanos) {
        this.nanos = nanos;
        activities = Caffeine.newBuilder()
                .ticker(nanos::getAsLong)
                .executor(Runnable::run)
                .expireAfterAccess(RETENTION)
                .maximumSize(CONSUMERS_MAX)
                .build();
    }

    /** Records a receive from the queue with this birth. */
    Activity record(long queue, String consumer, String address) {
        var activity = activities.get(new Key(queue, consumer, address), _ -> new Activity());
        activity.lastNanos = nanos.getAsLong();
        return activity;
    }

    /** Returns the consumers of the queue with this birth. */
    List<Sighting> of(long queue) {
        return activities.asMap().entrySet().stream()
                .filter(entry -> entry.getKey().queue() == queue)
                .map(entry -> entry.getValue().sighting(entry.getKey()))
                .toList();
    }
}
