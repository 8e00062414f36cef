package io.holdfast.web;

import io.holdfast.cluster.WallClock;
import java.time.Instant;
import java.time.InstantSource;

/** The system clock, unless a test has fixed the time. */
public final class SettableScheduleClock implements WallClock {

    private volatile InstantSource source = InstantSource.system();

    public void set(String instant) {
        source = InstantSource.fixed(Instant.parse(instant));
    }

    public void reset() {
        source = InstantSource.system();
    }

    @Override
    public long millis() {
        return source.millis();
    }
}
