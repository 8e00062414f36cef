package io.holdfast.queue.shard;

import io.holdfast.queue.DeliveryRate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A reference model of a rate: it remembers all deliveries, and checks the limit for the interval since each. */
final class NaiveRate {

    private final DeliveryRate rate;
    private final List<Long> deliveries = new ArrayList<>();
    boolean exhausted;

    NaiveRate(DeliveryRate rate) {
        this.rate = rate;
    }

    void take(long now) {
        deliveries.add(now);
        exhausted = opens() > now;
    }

    long opens() {
        return Math.ceilDiv(microsFor(1), 1_000);
    }

    /** When a group's rate opens, or else is forgotten. */
    long due() {
        return exhausted ? opens() : ShardTimers.nextSecond(microsFor(rate.burst()) / 1_000);
    }

    private long microsFor(int more) {
        long interval = Math.ceilDiv(rate.perMillis() * 1_000, rate.count());
        return IntStream.range(0, deliveries.size())
                .mapToLong(i -> deliveries.get(i) * 1_000 + (deliveries.size() - i + more - rate.burst()) * interval)
                .max()
                .orElseThrow();
    }
}
