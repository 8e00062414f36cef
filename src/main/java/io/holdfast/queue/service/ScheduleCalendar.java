package io.holdfast.queue.service;

import static io.holdfast.queue.ScheduleStatus.NEVER;

import io.holdfast.queue.ScheduleCommand.Plan;
import io.holdfast.queue.ScheduleDefinition;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronExpression;

/** Computes the occurrences of a schedule, in milliseconds since the epoch. */
public final class ScheduleCalendar {

    static final long RETRY_MILLIS_MAX = 60_000;
    private static final long RETRY_MILLIS_MIN = 500;

    /** The occurrences that one plan enumerates. After a long outage, the following plans count the rest. */
    private static final int STEPS_MAX = 2_000;

    private final @Nullable CronExpression cron;
    private final boolean matchesEveryHour;
    private final long period;
    private final ZoneRules rules;

    public ScheduleCalendar(ScheduleDefinition.Timing timing) {
        var text = timing.cron();
        cron = text == null ? null : CronSyntax.parse(text);
        matchesEveryHour = text != null && CronSyntax.matchesEveryHour(text);
        period = timing.everyMillis();
        rules = ZoneId.of(timing.zone()).getRules();
    }

    /** The first occurrence after this instant; {@link ScheduleStatus#NEVER} if there is none. */
    public long after(long millis) {
        if (cron == null) {
            return (Math.floorDiv(millis, period) + 1) * period;
        }
        var instant = Instant.ofEpochMilli(millis);
        return matchesEveryHour ? nextOnWallClock(cron, instant) : nextLocalTime(cron, instant);
    }

    /** Matches what a clock in the zone shows, so the intervals stay even when the offset changes. */
    private long nextOnWallClock(CronExpression expression, Instant after) {
        var start = after.plusMillis(1);
        var offset = rules.getOffset(start);
        var local = next(expression, LocalDateTime.ofInstant(after, offset));
        if (local == null) {
            return NEVER;
        }
        var transition = rules.nextTransition(start);
        return transition == null || local.isBefore(transition.getDateTimeBefore())
                ? local.toInstant(offset).toEpochMilli()
                : nextOnWallClock(expression, transition.getInstant().minusMillis(1));
    }

    /** Matches each local time once. One that is skipped or repeated has the offset from before the transition. */
    private long nextLocalTime(CronExpression expression, Instant after) {
        var last = rules.previousTransition(after.plusMillis(1));
        boolean followsGap = last != null && after.isBefore(last.getInstant().plus(last.getDuration()));
        var offset = rules.getOffset(followsGap ? last.getInstant().minusMillis(1) : after);
        long first = NEVER;
        var local = next(expression, LocalDateTime.ofInstant(after, offset));
        for (; local != null; local = next(expression, local)) {
            var instant = local.toInstant(rules.getOffset(local));
            if (instant.isAfter(after)) {
                first = Math.min(first, instant.toEpochMilli());
                // A time in a gap is postponed, possibly beyond the following match.
                if (!rules.getValidOffsets(local).isEmpty()) {
                    break;
                }
            }
        }
        return first;
    }

    /** Guarantees progress, so that no expression can cause an endless loop. */
    private static @Nullable LocalDateTime next(CronExpression expression, LocalDateTime after) {
        var next = expression.next(after);
        return next != null && next.isAfter(after) ? next : null;
    }

    /** Selects the latest occurrence from {@code due} to {@code now} if it is recent enough, and counts the others. */
    public Plan plan(long due, long now, long catchUpMillis) {
        long next = after(due - 1);
        long elapsed = cron == null ? Math.max(0, (now - next) / period - 1) : 0;
        next += elapsed * period;
        long previous = 0;
        long latest = 0;
        for (int steps = 0; next <= now && steps < STEPS_MAX; steps++) {
            previous = latest;
            latest = next;
            next = after(next);
            elapsed++;
        }
        if (elapsed == 0 || next <= now || now - latest > catchUpMillis) {
            return new Plan(elapsed, latest, 0, next, 0);
        }
        long backoff = Math.clamp((now - latest) / 4, RETRY_MILLIS_MIN, RETRY_MILLIS_MAX);
        return new Plan(elapsed - 1, previous, latest, next, Math.min(next, now + backoff));
    }
}
