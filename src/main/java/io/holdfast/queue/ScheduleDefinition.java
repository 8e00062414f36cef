package io.holdfast.queue;

import org.jspecify.annotations.Nullable;

/**
 * The settings of a schedule.
 *
 * @param catchUpMillis how late an occurrence may be sent
 * @param message lacks the attributes that identify the occurrence
 */
public record ScheduleDefinition(Timing timing, Overlap overlap, long catchUpMillis, NewMessage message) {

    /** Schedules of one queue. */
    public static final int PER_QUEUE_MAX = 10_000;

    /** The size of the message, which stays in memory. */
    public static final int MESSAGE_BYTES_MAX = 32 << 10;

    /** A cron expression in a time zone, or else a period. Replicas only compare it. */
    public record Timing(@Nullable String cron, long everyMillis, String zone) {}

    /** What happens to an occurrence while an earlier message is ready, delayed or in flight. */
    public enum Overlap {
        SKIP,
        ALLOW
    }
}
