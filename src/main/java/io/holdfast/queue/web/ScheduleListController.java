package io.holdfast.queue.web;

import io.holdfast.queue.QueueName;
import io.holdfast.queue.ScheduleId;
import io.holdfast.queue.Shard;
import io.holdfast.queue.service.ScheduleOperations;
import io.holdfast.queue.web.ScheduleController.SchedulePageView;
import io.holdfast.web.Api;
import io.holdfast.web.ListQuery;
import io.holdfast.web.Page;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lists the schedules of all queues. */
@RestController
@RequestMapping(path = Api.V1 + "/schedules", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Schedules")
class ScheduleListController {

    /** Separates the queue from the schedule in a cursor. Names contain no control characters. */
    private static final String SEPARATOR = "\n";

    private final ScheduleOperations schedules;
    private final ScheduleConverter converter;

    ScheduleListController(ScheduleOperations schedules, ScheduleConverter converter) {
        this.schedules = schedules;
        this.converter = converter;
    }

    @GetMapping
    @Operation(operationId = "listAllSchedules", summary = "List the schedules of all queues", description = """
            Ordered by queue and name; `prefix` applies to the name of the queue. A page can be shorter than \
            `limit`; the last one has no `cursor`.""")
    SchedulePageView list(@ParameterObject ListQuery query) {
        var page = schedules.listAll(query.start(), position(Page.rowBefore(query.cursor())), query.rows());
        var next = page.next();
        return new SchedulePageView(
                page.rows().stream().map(row -> ScheduleView.of(row, converter)).toList(),
                Page.cursorAfter(
                        next == null
                                ? null
                                : next.id().shard().queue()
                                        + SEPARATOR
                                        + next.id().name()));
    }

    private static @Nullable ScheduleId position(@Nullable String cursor) {
        if (cursor == null) {
            return null;
        }
        var names = cursor.split(SEPARATOR, -1);
        if (names.length != 2) {
            throw ProblemException.badRequest("the cursor is not one that this list returned; omit it to start again");
        }
        return new ScheduleId(
                new Shard(RequestInput.name(QueueName::new, names[0]), 0), ScheduleOperations.name(names[1]));
    }
}
