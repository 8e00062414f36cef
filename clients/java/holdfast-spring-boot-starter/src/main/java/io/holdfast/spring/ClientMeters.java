package io.holdfast.spring;

import io.holdfast.client.ClientStatistics;
import io.holdfast.client.Holdfast;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Publishes the lock and session statistics of a client. Lock names are unbounded, so they are not used as tags. */
final class ClientMeters implements MeterBinder {

    private static final String PREFIX = "holdfast.client.";

    private final Holdfast client;
    private final Tags tags;

    ClientMeters(String name, Holdfast client) {
        this.client = client;
        tags = Tags.of("client", name);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "locks.held", ClientStatistics::locksHeld);
        counter(registry, "locks.acquired", ClientStatistics::locksAcquired);
        counter(registry, "locks.failed", ClientStatistics::locksNotAcquired);
        counter(registry, "locks.lost", ClientStatistics::locksLost);
        timer(
                registry,
                "locks.wait",
                all -> all.locksAcquired() + all.locksNotAcquired(),
                ClientStatistics::lockWaitTime);
        timer(registry, "locks.hold", all -> all.locksReleased() + all.locksLost(), ClientStatistics::lockHoldTime);
        gauge(registry, "sessions.active", all -> all.isSessionAlive() ? 1 : 0);
        counter(registry, "sessions.opened", ClientStatistics::sessionsOpened);
        counter(registry, "sessions.lost", ClientStatistics::sessionsLost);
    }

    private void gauge(MeterRegistry registry, String name, ToLongFunction<ClientStatistics> value) {
        registry.gauge(PREFIX + name, tags, client, source -> value.applyAsLong(source.statistics()));
    }

    private void counter(MeterRegistry registry, String name, ToLongFunction<ClientStatistics> count) {
        registry.more().counter(PREFIX + name, tags, client, source -> count.applyAsLong(source.statistics()));
    }

    private void timer(
            MeterRegistry registry,
            String name,
            ToLongFunction<ClientStatistics> count,
            Function<ClientStatistics, Duration> total) {
        ToLongFunction<Holdfast> events = source -> count.applyAsLong(source.statistics());
        ToDoubleFunction<Holdfast> millis =
                source -> total.apply(source.statistics()).toMillis();
        registry.more().timer(PREFIX + name, tags, client, events, millis, TimeUnit.MILLISECONDS);
    }
}
