package io.holdfast.queue.web;

import io.holdfast.queue.QueueCommand.CancelRedrive;
import io.holdfast.queue.QueueCommand.Redrive;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery.OfShard;
import io.holdfast.queue.QueueQueryResult.RedriveView;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.Refused;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.MessageId;
import io.holdfast.queue.service.MessageRedrive;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.QueueStatsResponses.RedriveStartedView;
import io.holdfast.queue.web.QueueStatsResponses.RedriveStatusView;
import io.holdfast.queue.web.QueueStatsResponses.SkippedView;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.ResourcePath;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Starts, shows and cancels the redrive of dead messages. */
@RestController
@RequestMapping(path = Api.V1 + "/queues/{queue}/redrive", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class RedriveController {

    private static final int TASK_LENGTH = 12;

    /** Filter and rate of a redrive. */
    @Schema(name = "RedriveRequest")
    record RedriveRequest(
            @Schema(description = "Only messages of this group") @Nullable
            String group,

            @Schema(description = "Only messages whose reason or last failure has this prefix", example = "failures")
            @Nullable
            String reason,

            @Schema(description = "Messages per second; by default no limit", example = "100") @Nullable
            Integer perSecond,

            @Schema(description = "Only these 1 to 100 messages, immediately; excludes the other fields") @Nullable
            List<String> ids) {

        static final RedriveRequest DEFAULT = new RedriveRequest(null, null, null, null);

        /** Returns an empty list if the request selects by filter. */
        List<MessageId> parseIds() {
            if (ids == null) {
                return List.of();
            }
            if (group != null || reason != null || perSecond != null) {
                throw ProblemException.badRequest(
                        "\"ids\" excludes \"group\", \"reason\" and \"perSecond\"; omit either it or them");
            }
            if (ids.isEmpty() || ids.size() > QueueLimits.BATCH_MAX) {
                throw ProblemException.badRequest("\"ids\" must have 1 to " + QueueLimits.BATCH_MAX
                        + " message ids, not " + ids.size() + "; omit it to redrive all dead letters");
            }
            var parsed = RequestInput.elements("ids", ids).stream()
                    .map(MessageId::parse)
                    .toList();
            if (parsed.stream().distinct().count() < parsed.size()) {
                throw ProblemException.badRequest("\"ids\" names a message twice; list each one once");
            }
            return parsed;
        }
    }

    private final ShardRouter shardRouter;

    RedriveController(ShardRouter shardRouter) {
        this.shardRouter = shardRouter;
    }

    @PostMapping
    @Operation(operationId = "redriveQueue", summary = "Redrive dead messages", description = """
            Returns dead messages to the queue, oldest first, with their ids, and with attempts and failures reset \
            to 0. The redrive runs in the background; the same path shows its progress and cancels it. A queue has \
            one such redrive at a time. A redrive with `ids` is independent of it, and is complete when it returns. \
            It fails only if none of the messages can be redriven.""")
    ResponseEntity<RedriveStartedView> begin(
            @PathVariable String queue,
            @RequestBody(required = false) @Nullable RedriveRequest body,
            DataGroupMutation mutation) {
        var found = shardRouter.queue(queue);
        var asked = body == null ? RedriveRequest.DEFAULT : body;
        mutation.check();
        var task = DataGroupMutation.digest(mutation.key()).substring(0, TASK_LENGTH);
        var ids = asked.parseIds();
        if (!ids.isEmpty()) {
            return redriveNow(found, task, ids, mutation);
        }
        var of = ShardRouter.ofGroup(found, SendOptions.group(asked.group()));
        var commands =
                of.stream().map(shard -> command(shard, task, asked, of.size())).toList();
        if (tasks(found).keySet().stream().anyMatch(other -> !other.equals(task))) {
            throw mutation.refuse(QueueProblems.refused(found.queue(), Reason.REDRIVE_BUSY));
        }
        for (var dataGroupReply : shardRouter.each(
                commands,
                command -> shardRouter.submit(
                        found, mutation, "v" + command.shard().number(), command))) {
            if (dataGroupReply.result() instanceof Refused(var reason)) {
                throw mutation.refuse(QueueProblems.refused(found.queue(), reason));
            }
        }
        return ResponseEntity.accepted()
                .location(ResourcePath.of("queues", queue, "redrive"))
                .body(new RedriveStartedView(queue, task, "RUNNING", null, null));
    }

    private ResponseEntity<RedriveStartedView> redriveNow(
            QueueDefinition queue, String task, List<MessageId> ids, DataGroupMutation mutation) {
        var skipped = new MessageRedrive(shardRouter).redrive(queue, task, ids, mutation);
        if (skipped.size() == ids.size()) {
            throw mutation.refuse(skipped.getFirst().problem());
        }
        var views = skipped.stream()
                .map(each -> new SkippedView(
                        each.id().toString(), each.problem().type().code()))
                .toList();
        return ResponseEntity.ok(
                new RedriveStartedView(queue.queue().value(), task, "COMPLETED", ids.size() - views.size(), views));
    }

    private Redrive command(Shard shard, String task, RedriveRequest asked, int shards) {
        int asFastAsCanBe = 0;
        int all = asked.perSecond() == null ? asFastAsCanBe : asked.perSecond();
        if (all < asFastAsCanBe) {
            throw ProblemException.badRequest(
                    "\"perSecond\" must be between 1 and " + QueueLimits.REDRIVE_PER_SECOND_MAX + ", not " + all);
        }
        // Every reason has the empty prefix, so an unset variable would redrive all dead letters.
        if ("".equals(asked.reason()) || "".equals(asked.group())) {
            throw ProblemException.badRequest(
                    "\"reason\" and \"group\" must not be empty; omit both to redrive all dead letters");
        }
        var group = SendOptions.group(asked.group());
        return RequestInput.valid(() -> new Redrive(shard, task, group, asked.reason(), all, shards));
    }

    /** The running tasks and their progress in each shard; at most one, unless two started at the same time. */
    private Map<String, List<RedriveView>> tasks(QueueDefinition queue) {
        var tasks = new TreeMap<String, List<RedriveView>>();
        for (var view : shardRouter.each(ShardRouter.of(queue), shard -> shardRouter.ask(queue, new OfShard(shard)))) {
            var redrive = view.redrive();
            if (redrive != null) {
                tasks.computeIfAbsent(redrive.task(), _ -> new ArrayList<>()).add(redrive);
            }
        }
        return tasks;
    }

    @GetMapping
    @Operation(operationId = "getRedrive", summary = "Get the progress of a redrive", description = """
            Without `task`, returns the running redrive, or 404 `redrive-unknown` if there is none. With `task`, \
            returns that redrive; a finished redrive remains available until the next one finishes.""")
    RedriveStatusView get(
            @PathVariable String queue,
            @Parameter(description = "The `task` returned when the redrive was started")
                    @RequestParam(required = false)
                    @Nullable
                    String task) {
        var found = shardRouter.existing(queue);
        if (task != null) {
            return status(found, task);
        }
        var tasks = tasks(found);
        if (tasks.isEmpty()) {
            throw new ProblemException(QueueProblems.refused(found.queue(), Reason.NO_REDRIVE));
        }
        var first = tasks.entrySet().iterator().next();
        return RedriveStatusView.of(first.getKey(), first.getValue(), "RUNNING");
    }

    private RedriveStatusView status(QueueDefinition queue, String task) {
        var parts = new ArrayList<RedriveView>();
        boolean running = false;
        boolean cancelled = false;
        for (var view : shardRouter.each(ShardRouter.of(queue), shard -> shardRouter.ask(queue, new OfShard(shard)))) {
            var current = view.redrive();
            var ended = view.lastRedrive();
            if (current != null && current.task().equals(task)) {
                parts.add(current);
                running = true;
            } else if (ended != null && ended.progress().task().equals(task)) {
                parts.add(ended.progress());
                cancelled |= ended.cancelled();
            }
        }
        if (parts.isEmpty()) {
            throw new ProblemException(QueueProblems.unknownRedrive(task));
        }
        return RedriveStatusView.of(task, parts, running ? "RUNNING" : cancelled ? "CANCELLED" : "COMPLETED");
    }

    @DeleteMapping
    @Operation(operationId = "cancelRedrive", summary = "Cancel a redrive", description = """
            Messages that were already redriven stay in the queue; the others remain dead letters.""")
    RedriveStatusView cancel(@PathVariable String queue, DataGroupMutation mutation) {
        var found = shardRouter.queue(queue);
        mutation.check();
        var tasks = tasks(found);
        if (tasks.isEmpty()) {
            throw mutation.refuse(QueueProblems.refused(found.queue(), Reason.NO_REDRIVE));
        }
        for (var task : tasks.keySet()) {
            var unused = shardRouter.each(
                    ShardRouter.of(found),
                    shard -> shardRouter.submit(
                            found, mutation, "c" + shard.number() + task, new CancelRedrive(shard, task)));
        }
        var first = tasks.entrySet().iterator().next();
        return RedriveStatusView.of(first.getKey(), first.getValue(), "CANCELLED");
    }
}
