package io.holdfast.queue;

import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Read-only queries of the schedules in a data group. Their results are bounded in bytes, too. */
public sealed interface ScheduleQuery extends RemoteQuery<ScheduleQuery.SchedulePage> {

    /**
     * Schedules in the order of their ids.
     *
     * @param from the first id, which need not exist; null for the beginning
     */
    record ListSchedules(@Nullable ScheduleId from, int limit) implements ScheduleQuery {}

    /** The schedules that have to be evaluated at this instant, longest waiting first, and enough for one log entry. */
    record DueSchedules(long now) implements ScheduleQuery {}

    /** @param next the row that follows the page; null if there is none */
    record SchedulePage(List<ScheduleRow> rows, @Nullable ScheduleRow next) implements RemoteQueryResult {}
}
