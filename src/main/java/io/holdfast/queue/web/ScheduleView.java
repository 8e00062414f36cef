package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.core.Bounds;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.ScheduleStatus;
import io.holdfast.queue.service.CronSyntax;
import io.holdfast.queue.service.MessageId;
import io.holdfast.queue.service.ScheduleCalendar;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The settings and the progress of a schedule. */
@Schema(name = "Schedule")
@JsonInclude(JsonInclude.Include.NON_NULL)
record ScheduleView(
        String queue,
        String schedule,
        String version,
        @Nullable String cron,
        @Nullable String every,
        String zone,
        String overlap,
        String catchUp,
        boolean paused,
        @Nullable MessageRequest message,

        @Schema(description = "The principal that last changed the definition") @Nullable
        String principal,

        @Schema(description = "The next three occurrences in RFC 3339; empty while the schedule is paused")
        List<String> next,

        @Schema(description = "Why the next occurrence is being retried: queue-full or queue-paused") @Nullable
        String blocked,

        @Schema(description = "The number of enqueued occurrences, excluding manual runs")
        long sent,

        SkipCounts skipped,
        long consecutiveSkips,
        @Nullable LastMessage lastMessage,
        @Nullable LastSkip lastSkip,

        @Schema(description = "Settings that are valid, but probably not intended; absent if there are none") @Nullable
        List<String> warnings) {

    private static final int NEXT_SHOWN = 3;

    @Schema(name = "SkippedOccurrences")
    record SkipCounts(long overlap, long missed, long queueFull, long queuePaused) {}

    @Schema(name = "ScheduledMessage")
    record LastMessage(String id, String scheduledAt) {}

    @Schema(name = "SkippedOccurrence")
    record LastSkip(
            @Schema(description = "overlap, missed, queue-full or queue-paused")
            String reason,

            String scheduledAt) {}

    static ScheduleView of(ScheduleRow row, ScheduleConverter converter) {
        var queue = row.id().shard().queue().value();
        var definition = row.definition();
        var settings = converter.format(queue, definition, null);
        var status = row.status();
        var history = status.history();
        var skips = history.skips();
        var warning = CronSyntax.quartzDifference(settings.cron());
        var message = new MessageId(0, history.lastMessage());
        return new ScheduleView(
                queue,
                row.id().name(),
                Long.toString(status.version()),
                settings.cron(),
                settings.every(),
                definition.timing().zone(),
                RequestInput.word(definition.overlap()),
                Bounds.duration(definition.catchUpMillis()),
                status.paused(),
                settings.message(),
                status.principal().isEmpty() ? null : status.principal(),
                status.wakesAt() == ScheduleStatus.NEVER ? List.of() : next(row),
                status.blocked() == null ? null : RequestInput.word(status.blocked()),
                history.sent(),
                new SkipCounts(skips.overlap(), skips.missed(), skips.queueFull(), skips.queuePaused()),
                history.consecutiveSkips(),
                message.number() == 0 ? null : new LastMessage(message.toString(), time(row, history.lastMessageAt())),
                skips.last() == null ? null : new LastSkip(RequestInput.word(skips.last()), time(row, skips.lastAt())),
                warning == null ? null : List.of(warning));
    }

    private static List<String> next(ScheduleRow row) {
        var calendar = new ScheduleCalendar(row.definition().timing());
        long first = calendar.after(row.status().due() - 1);
        return LongStream.iterate(first, at -> at != ScheduleStatus.NEVER, calendar::after)
                .limit(NEXT_SHOWN)
                .mapToObj(at -> time(row, at))
                .toList();
    }

    private static String time(ScheduleRow row, long millis) {
        var zone = ZoneId.of(row.definition().timing().zone());
        return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
                Instant.ofEpochMilli(millis).atZone(zone));
    }
}
