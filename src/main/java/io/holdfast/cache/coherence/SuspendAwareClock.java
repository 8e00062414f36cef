package io.holdfast.cache.coherence;

import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * A monotonic clock in milliseconds that also counts the time for which the machine was suspended. The system's
 * monotonic clock stops during a suspend, but leases still expire. This clock therefore jumps ahead when the wall
 * clock does. It never goes back or stops. Setting the wall clock back only resets the baseline for detecting jumps.
 */
final class SuspendAwareClock {

    /**
     * Wall clock jumps below this threshold count as normal adjustments. A suspend this short cannot expire a lease.
     */
    private static final long JUMP_MILLIS = 10;

    /** Maximum time between reading the two clocks; if it takes longer, their difference is not reliable. */
    private static final long READING_NANOS_MAX = 1_000_000;

    private static final int READINGS_MAX = 100;

    /**
     * The relation of the two clocks at the last jump.
     *
     * @param lead the offset of the wall clock from the monotonic clock, since this object was created
     * @param ahead the offset of this clock from the monotonic clock: the sum of all jumps
     */
    private record Reading(long lead, long ahead) {}

    private final LongSupplier nanos;
    private final LongSupplier wallMillis;
    private final long beganNanos;
    private final long beganWall;
    private volatile Reading reading = new Reading(0, 0);

    SuspendAwareClock(LongSupplier nanos, LongSupplier wallMillis) {
        this.nanos = nanos;
        this.wallMillis = wallMillis;
        this.beganNanos = nanos.getAsLong();
        this.beganWall = wallMillis.getAsLong();
    }

    static SuspendAwareClock of(InstantSource wallClock) {
        return new SuspendAwareClock(System::nanoTime, wallClock::millis);
    }

    /** The wall clock, for numbers that must differ from those before a restart. */
    long wallMillis() {
        return wallMillis.getAsLong();
    }

    long millis() {
        long counted = counted();
        var seen = reading;
        long moved = wallMillis.getAsLong() - beganWall - counted - seen.lead();
        return counted + (Math.abs(moved) < JUMP_MILLIS ? seen : readClocks()).ahead();
    }

    private long counted() {
        return (nanos.getAsLong() - beganNanos) / 1_000_000;
    }

    /**
     * Reads both clocks again: a thread that was suspended between reading them has seen a jump where there was none.
     */
    private synchronized Reading readClocks() {
        long lead = 0;
        for (int attempts = 0; attempts < READINGS_MAX; attempts++) {
            long before = nanos.getAsLong();
            lead = wallMillis.getAsLong() - beganWall - (before - beganNanos) / 1_000_000;
            if (nanos.getAsLong() - before < READING_NANOS_MAX) {
                break;
            }
        }
        long moved = lead - reading.lead();
        if (Math.abs(moved) >= JUMP_MILLIS) {
            reading = new Reading(lead, reading.ahead() + Math.max(0, moved));
        }
        return reading;
    }
}
