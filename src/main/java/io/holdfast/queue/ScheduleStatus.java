package io.holdfast.queue;

import io.holdfast.queue.ScheduleHistory.SkipReason;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a schedule. Its instants are milliseconds since the epoch, because cluster time omits outages.
 *
 * @param principal the principal that last changed the definition; empty without authentication
 * @param due the next occurrence is the first at or after this instant
 * @param retryAt no attempt is made before this instant
 * @param blocked why the queue has rejected the next occurrence; null if it has not
 */
public record ScheduleStatus(
        long version,
        String principal,
        boolean paused,
        long due,
        long retryAt,
        @Nullable SkipReason blocked,
        ScheduleHistory history) {

    public static final long NEVER = Long.MAX_VALUE;

    /** When the leader has to evaluate the schedule next. */
    public long wakesAt() {
        return paused ? NEVER : Math.max(due, retryAt);
    }

    /** Whether the schedule is active, and has skipped its last two occurrences. */
    public boolean isSkipping() {
        return !paused && history.consecutiveSkips() > 1;
    }
}
