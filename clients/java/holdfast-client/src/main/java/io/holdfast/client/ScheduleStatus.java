package io.holdfast.client;

import java.time.OffsetDateTime;
import java.util.List;

/**
 * The state of a schedule.
 *
 * @param next the next three occurrences; empty while the schedule is paused
 * @param sent the number of occurrences whose message was sent, without manual runs
 * @param skipped the number of skipped occurrences
 * @param lastMessageId the id of the latest message, or an empty string
 * @param lastSkipReason {@code overlap}, {@code missed}, {@code queue-full}, {@code queue-paused}, or an empty string
 */
public record ScheduleStatus(
        String name,
        boolean isPaused,
        List<OffsetDateTime> next,
        long sent,
        long skipped,
        String lastMessageId,
        String lastSkipReason) {

    static ScheduleStatus of(JsonObject schedule) {
        var skips = schedule.object("skipped").members().values();
        return new ScheduleStatus(
                schedule.requiredText("schedule"),
                schedule.isTrue("paused"),
                schedule.texts("next").stream().map(OffsetDateTime::parse).toList(),
                schedule.number("sent", 0),
                skips.stream().mapToLong(count -> ((Number) count).longValue()).sum(),
                schedule.object("lastMessage").text("id"),
                schedule.object("lastSkip").text("reason"));
    }
}
