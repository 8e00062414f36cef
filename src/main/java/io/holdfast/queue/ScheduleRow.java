package io.holdfast.queue;

import io.holdfast.core.HeapSize;
import io.holdfast.queue.ScheduleHistory.SkipReason;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The replicated state of one schedule. */
public record ScheduleRow(ScheduleId id, ScheduleDefinition definition, ScheduleStatus status) {

    private static final int FIXED_HEAP_BYTES = 560;

    public ScheduleRow withProgress(long due, long retryAt, @Nullable SkipReason blocked, ScheduleHistory history) {
        var next = new ScheduleStatus(
                status.version(), status.principal(), status.paused(), due, retryAt, blocked, history);
        return new ScheduleRow(id, definition, next);
    }

    /** Approximate heap use in bytes. */
    public long heapBytes() {
        return FIXED_HEAP_BYTES
                + HeapSize.of(id.shard().queue().value())
                + HeapSize.of(id.name())
                + HeapSize.of(status.principal())
                + HeapSize.of(Objects.toString(definition.timing().cron(), ""))
                + HeapSize.of(Objects.toString(definition.message().group(), ""))
                + definition.message().payload().bytes().length;
    }
}
