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

    /** The microsecond at which the deliveries under earlier rates no longer count. */
    private long inherited;

    NaiveRate(DeliveryRate rate) {
        this.rate = rate;
    }

    void take(long now) {
        deliveries.add(now);
        exhausted = opens() > now;
    }

    NaiveRate changed(DeliveryRate next, long now) {
        var changed = new NaiveRate(next);
        long owed = Math.clamp(microsFor(rate.burst()) - now * 1_000, 0, next.burst() * interval());
        changed.inherited = now * 1_000 + owed * changed.interval() / interval();
        changed.exhausted = changed.opens() > now;
        return changed;
    }

    private long interval() {
        return Math.ceilDiv(1_000 * rate.perMillis(), rate.count());
    }

    long opens() {
        return Math.ceilDiv(microsFor(1), 1_000);
    }

    /** When a group's rate opens, or else is forgotten. */
    long due() {
        return exhausted ? opens() : ShardTimers.nextSecond(microsFor(rate.burst()) / 1_000);
    }

    private long microsFor(int more) {
        long interval = interval();
        return IntStream.range(0, deliveries.size())
                .mapToLong(i -> deliveries.get(i) * 1_000 + (deliveries.size() - i + more - rate.burst()) * interval)
                .reduce(inherited + (deliveries.size() + more - rate.burst()) * interval, Math::max);
    }
}
