package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.queue.ScheduleCommand.Activity;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.service.ScheduleOperations;
import io.holdfast.web.Api;
import io.holdfast.web.ListQuery;
import io.holdfast.web.Page;
import io.holdfast.web.Precondition;
import io.holdfast.web.ResourcePath;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.annotations.ParameterObject;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Defines, reads, pauses, runs and deletes the schedules of a queue. */
@RestController
@RequestMapping(path = Api.V1 + "/queues/{queue}/schedules", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Schedules")
class ScheduleController {

    @Schema(name = "SchedulePage")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record SchedulePageView(
            List<ScheduleView> schedules, @Nullable String cursor) {}

    @Schema(name = "DeletedSchedule")
    record DeletedScheduleView(String queue, String schedule, String state) {}

    @Schema(name = "ScheduleRun")
    record ScheduleRunView(String queue, String schedule, String id) {}

    private final ScheduleOperations schedules;
    private final ScheduleConverter converter;

    ScheduleController(ScheduleOperations schedules, ScheduleConverter converter) {
        this.schedules = schedules;
        this.converter = converter;
    }

    @PutMapping(path = "/{schedule}", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "defineSchedule", summary = "Create or update a schedule", description = """
            Enqueues the message once for each occurrence, with the attributes `schedule` and `scheduled-at`. An \
            identical request changes nothing, so every instance of an application can send it at startup. Omitted \
            settings get their defaults, except `paused`. The queue must have one shard, and must not be temporary.""")
    ResponseEntity<ScheduleView> define(
            @PathVariable String queue,
            @Parameter(description = "The schedule", example = "nightly") @PathVariable String schedule,
            @Parameter(description = "The ETag that the schedule must have")
                    @RequestHeader(name = HttpHeaders.IF_MATCH, required = false)
                    @Nullable
                    String ifMatch,
            @Parameter(description = "* if the schedule must not exist")
                    @RequestHeader(name = HttpHeaders.IF_NONE_MATCH, required = false)
                    @Nullable
                    String ifNoneMatch,
            @RequestBody ScheduleRequest body,
            DataGroupMutation mutation) {
        mutation.addToFingerprint(ifMatch + "/" + ifNoneMatch);
        long ifVersion = Precondition.of(ifMatch, ifNoneMatch);
        var definition = converter.parse(body);
        var target = schedules.target(queue, schedule);
        var changed = schedules.define(target, definition, body.activity(), ifVersion, mutation);
        var response = changed.created()
                ? ResponseEntity.created(ResourcePath.of("queues", queue, "schedules", schedule))
                : ResponseEntity.ok();
        return response.eTag(Long.toString(changed.status().version()))
                .body(ScheduleView.of(new ScheduleRow(target.id(), definition, changed.status()), converter));
    }

    @GetMapping("/{schedule}")
    @Operation(operationId = "getSchedule", summary = "Get a schedule", description = """
            Returns its settings, next occurrences and outcomes. Only writers of the queue get the `message`.""")
    ScheduleView get(
            @PathVariable String queue,
            @Parameter(description = "The schedule", example = "nightly") @PathVariable String schedule,
            HttpServletResponse response) {
        var view = ScheduleView.of(schedules.get(schedules.target(queue, schedule)), converter);
        // A ResponseEntity would answer If-None-Match with 304, although the progress changes within a version.
        response.setHeader(HttpHeaders.ETAG, '"' + view.version() + '"');
        return view;
    }

    @GetMapping
    @Operation(operationId = "listSchedules", summary = "List the schedules of a queue", description = """
            Ordered by name. A page can be shorter than `limit`; the last one has no `cursor`.""")
    SchedulePageView list(@PathVariable String queue, @ParameterObject ListQuery query) {
        var page = schedules.list(queue, query.start(), query.after(ScheduleOperations::name), query.rows());
        return new SchedulePageView(
                page.rows().stream().map(row -> ScheduleView.of(row, converter)).toList(),
                Page.cursorAfter(page.next() == null ? null : page.next().id().name()));
    }

    @PostMapping("/{schedule}/pause")
    @Operation(operationId = "pauseSchedule", summary = "Pause a schedule", description = """
            The schedule has no occurrences until it is resumed. Its messages stay in the queue.""")
    ScheduleView pause(
            @PathVariable String queue,
            @Parameter(description = "The schedule", example = "nightly") @PathVariable String schedule,
            DataGroupMutation mutation) {
        var row = schedules.setActivity(schedules.target(queue, schedule), Activity.PAUSED, mutation);
        return ScheduleView.of(row, converter);
    }

    @PostMapping("/{schedule}/resume")
    @Operation(operationId = "resumeSchedule", summary = "Resume a schedule", description = """
            Continues with the next occurrence from now. Nothing is sent for the time of the pause.""")
    ScheduleView resume(
            @PathVariable String queue,
            @Parameter(description = "The schedule", example = "nightly") @PathVariable String schedule,
            DataGroupMutation mutation) {
        var row = schedules.setActivity(schedules.target(queue, schedule), Activity.ACTIVE, mutation);
        return ScheduleView.of(row, converter);
    }

    @PostMapping("/{schedule}/run")
    @Operation(operationId = "runSchedule", summary = "Enqueue the message of a schedule now", description = """
            Obeys `overlap`, works while the schedule is paused, and does not move its occurrences.""")
    ResponseEntity<ScheduleRunView> run(
            @PathVariable String queue,
            @Parameter(description = "The schedule", example = "nightly") @PathVariable String schedule,
            DataGroupMutation mutation) {
        var id = schedules.run(schedules.target(queue, schedule), mutation);
        return ResponseEntity.created(ResourcePath.of("queues", queue, "messages", id))
                .body(new ScheduleRunView(queue, schedule, id.toString()));
    }

    @DeleteMapping("/{schedule}")
    @Operation(operationId = "deleteSchedule", summary = "Delete a schedule", description = """
            Nothing is enqueued after the response. Earlier messages stay in the queue.""")
    DeletedScheduleView delete(
            @PathVariable String queue,
            @Parameter(description = "The schedule", example = "nightly") @PathVariable String schedule,
            @Parameter(description = "The ETag that the schedule must have")
                    @RequestHeader(name = HttpHeaders.IF_MATCH, required = false)
                    @Nullable
                    String ifMatch,
            DataGroupMutation mutation) {
        mutation.addToFingerprint(String.valueOf(ifMatch));
        schedules.delete(schedules.target(queue, schedule), Precondition.of(ifMatch, null), mutation);
        return new DeletedScheduleView(queue, schedule, "DELETED");
    }
}
