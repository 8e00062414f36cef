package io.holdfast.queue;

import org.jspecify.annotations.Nullable;

/**
 * The outcomes of a schedule's occurrences.
 *
 * @param lastOccurrence the latest instant that was sent or skipped; 0 if there is none
 * @param lastMessage the number of the latest message, which may be from a manual run; 0 if there is none
 */
public record ScheduleHistory(
        long sent, Skips skips, long consecutiveSkips, long lastOccurrence, long lastMessage, long lastMessageAt) {

    public static final ScheduleHistory EMPTY = new ScheduleHistory(0, new Skips(0, 0, 0, 0, null, 0), 0, 0, 0, 0);

    public enum SkipReason {
        OVERLAP,
        MISSED,
        QUEUE_FULL,
        QUEUE_PAUSED
    }

    /** The number of skipped occurrences by reason, and the latest of them. */
    public record Skips(
            long overlap,
            long missed,
            long queueFull,
            long queuePaused,
            @Nullable SkipReason last,
            long lastAt) {}

    public ScheduleHistory withSkips(SkipReason reason, long count, long lastAt) {
        var more = new Skips(
                skips.overlap + (reason == SkipReason.OVERLAP ? count : 0),
                skips.missed + (reason == SkipReason.MISSED ? count : 0),
                skips.queueFull + (reason == SkipReason.QUEUE_FULL ? count : 0),
                skips.queuePaused + (reason == SkipReason.QUEUE_PAUSED ? count : 0),
                reason,
                lastAt);
        return new ScheduleHistory(sent, more, consecutiveSkips + count, lastAt, lastMessage, lastMessageAt);
    }

    public ScheduleHistory withSent(long message, long at) {
        return new ScheduleHistory(sent + 1, skips, 0, at, message, at);
    }

    public ScheduleHistory withManualRun(long message, long at) {
        return new ScheduleHistory(sent, skips, consecutiveSkips, lastOccurrence, message, at);
    }

    public ScheduleHistory withoutConsecutiveSkips() {
        return new ScheduleHistory(sent, skips, 0, lastOccurrence, lastMessage, lastMessageAt);
    }
}
