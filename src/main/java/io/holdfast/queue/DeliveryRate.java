package io.holdfast.queue;

import io.holdfast.core.Bounds;

/**
 * A rate limit: any interval T has at most {@code burst + T * count / perMillis} deliveries.
 *
 * <p>It uses the generic cell rate algorithm, whose only state is the <i>schedule</i>: the time of the next delivery if
 * all were evenly spaced, in microseconds. A schedule in the past allows a full burst.
 */
public record DeliveryRate(int count, long perMillis, int burst) {

    public static final long MICROS_PER_MILLI = 1_000;

    private static final long DEFAULT_BURST_MILLIS = 100;

    public DeliveryRate {
        Bounds.check("count", count, 1, QueueLimits.RATE_COUNT_MAX);
        Bounds.checkMillis("per", perMillis, 1, QueueLimits.RATE_PERIOD_MILLIS_MAX);
        Bounds.check("burst", burst, 1, QueueLimits.RATE_COUNT_MAX);
    }

    /** A rate whose burst is the deliveries of a tenth of a second. */
    public static DeliveryRate of(int count, long perMillis) {
        long burst = count * DEFAULT_BURST_MILLIS / Math.max(1, perMillis);
        return new DeliveryRate(count, perMillis, Math.clamp(burst, 1, QueueLimits.RATE_COUNT_MAX));
    }

    /** The schedule after a delivery. */
    public long advance(long schedule, long nowMillis) {
        return Math.max(schedule, nowMillis * MICROS_PER_MILLI) + intervalMicros();
    }

    /** The first millisecond at which this many deliveries are allowed at once. */
    public long allowsAt(long schedule, int deliveries) {
        return Math.ceilDiv(schedule - (burst - deliveries) * intervalMicros(), MICROS_PER_MILLI);
    }

    /** The number of deliveries that are allowed now. */
    public int allowance(long schedule, long nowMillis) {
        return Math.clamp(burst - Math.ceilDiv(schedule - nowMillis * MICROS_PER_MILLI, intervalMicros()), 0, burst);
    }

    /** Converts the schedule of another rate, so that the same number of deliveries is used, up to the whole burst. */
    public long carryOver(DeliveryRate previous, long schedule, long nowMillis) {
        long now = nowMillis * MICROS_PER_MILLI;
        long ahead = Math.max(0, schedule - now);
        long used = ahead / previous.intervalMicros();
        // This product can exceed the range of a long.
        double rest = (double) (ahead % previous.intervalMicros()) * intervalMicros() / previous.intervalMicros();
        return now + (used >= burst ? burst * intervalMicros() : used * intervalMicros() + (long) rest);
    }

    /** Rounded up, so that the rate is never exceeded. */
    private long intervalMicros() {
        return Math.ceilDiv(perMillis * MICROS_PER_MILLI, count);
    }
}
