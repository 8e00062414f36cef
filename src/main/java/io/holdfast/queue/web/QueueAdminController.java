package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueCommand.Pause;
import io.holdfast.queue.QueueCommand.Pause.Directions;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.MessageId;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.queue.service.QueuePurge;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.QueueStatsResponses.PauseView;
import io.holdfast.queue.web.QueueStatsResponses.PurgedView;
import io.holdfast.web.Api;
import io.holdfast.web.Durations;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Purges, pauses and resumes queues and their message groups. */
@RestController
@RequestMapping(path = Api.V1 + "/queues/{queue}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class QueueAdminController {

    /** The messages to purge. */
    @Schema(name = "PurgeRequest")
    record PurgeRequest(
            @Schema(
                    description = "States to purge: ready, in-flight, delayed, dead; by default all but in-flight",
                    example = "[\"dead\"]")
            @Nullable
            List<String> states,

            @Schema(description = "Only messages sent at least this long ago", example = "1h") @Nullable
            String olderThan,

            @Schema(description = "To continue a purge, the `upTo` of its previous response") @Nullable
            List<String> upTo,

            @Schema(description = "Only messages of this group") @Nullable
            String group) {

        static final PurgeRequest DEFAULT = new PurgeRequest(null, null, null, null);

        private static final List<MessageState> DEFAULT_STATES =
                List.of(MessageState.READY, MessageState.DELAYED, MessageState.DEAD);

        List<MessageState> parseStates() {
            return states == null
                    ? DEFAULT_STATES
                    : RequestInput.elements("states", states).stream()
                            .map(state -> RequestInput.choice("states", state, MessageState.READY))
                            .toList();
        }

        List<MessageId> parseUpTo() {
            if (upTo == null) {
                return List.of();
            }
            var ids = RequestInput.elements("upTo", upTo).stream()
                    .map(MessageId::parse)
                    .toList();
            // Without a position, the purge would start again and delete the messages that have arrived since.
            if (ids.isEmpty()) {
                throw ProblemException.badRequest("\"upTo\" must not be empty; omit it to start a new purge");
            }
            if (ids.stream().map(MessageId::shard).distinct().count() < ids.size()) {
                throw ProblemException.badRequest(
                        "\"upTo\" names a shard twice; pass the value from the previous purge response unchanged");
            }
            return ids;
        }
    }

    /** What to pause, and for how long. */
    @Schema(name = "PauseRequest")
    record PauseRequest(
            @Schema(
                    description =
                            "Whether to pause sending; false resumes it. By default true, or unchanged if only receive is given or the queue is a subscription")
            @Nullable
            Boolean send,

            @Schema(
                    description =
                            "Whether to pause receiving; false resumes it. By default true, or unchanged if only send is given")
            @Nullable
            Boolean receive,

            @Schema(description = "Duration of the pause; by default until the queue is resumed")
            @JsonProperty("for")
            @Nullable
            String time,

            @Schema(description = "The message group to pause; by default the whole queue") @Nullable
            String group) {

        static final PauseRequest DEFAULT = new PauseRequest(null, null, null, null);

        Directions directions() {
            if ((send == null) == (receive == null)) {
                return Directions.BOTH;
            }
            return send == null ? Directions.RECEIVING : Directions.SENDING;
        }

        /** A subscription keeps accepting publications, which would otherwise be lost, or fail for all queues. */
        PauseRequest withDefaultsFor(QueueSettings settings) {
            return send == null && receive == null
                    ? new PauseRequest(settings.subscription() == null ? true : null, true, time, group)
                    : this;
        }

        Pause parse(Shard shard) {
            long millis = Durations.millis("for", time, 0);
            if (time != null && millis == 0) {
                throw ProblemException.badRequest("\"for\" must be longer than 0; omit it to pause until resumed");
            }
            return RequestInput.valid(() -> new Pause(
                    shard,
                    Boolean.TRUE.equals(send),
                    Boolean.TRUE.equals(receive),
                    millis,
                    directions(),
                    SendOptions.group(group)));
        }
    }

    /** What to resume. */
    @Schema(name = "ResumeRequest")
    record ResumeRequest(
            @Schema(description = "The message group to resume; by default the queue, but not its paused groups")
            @Nullable
            String group) {}

    private final ShardRouter shardRouter;
    private final QueuePurge queuePurge;

    QueueAdminController(ShardRouter shardRouter, QueuePurge queuePurge) {
        this.shardRouter = shardRouter;
        this.queuePurge = queuePurge;
    }

    @PostMapping("/purge")
    @Operation(operationId = "purgeQueue", summary = "Purge messages", description = """
            Deletes the messages that are in the given states now, in small steps that do not block other requests. \
            Messages in flight are deleted only if that state is named, and their receipts become stale. If `more` \
            is true, the time limit was reached: repeat the request under another idempotency key, with the `upTo` \
            of the response, to continue.""")
    PurgedView purge(
            @PathVariable String queue,
            @RequestBody(required = false) @Nullable PurgeRequest body,
            DataGroupMutation mutation) {
        var found = shardRouter.queue(queue);
        var asked = body == null ? PurgeRequest.DEFAULT : body;
        var purged = queuePurge.purge(
                found,
                SendOptions.group(asked.group()),
                asked.parseStates(),
                Durations.millis("olderThan", asked.olderThan(), 0),
                asked.parseUpTo(),
                mutation);
        return PurgedView.of(queue, purged);
    }

    @PostMapping("/pause")
    @Operation(operationId = "pauseQueue", summary = "Pause a queue", description = """
            Stops sending, receiving or both: such requests get 409 `queue-paused`. Messages in flight can still be \
            settled. A direction that the request omits keeps its state. If it omits both, both are paused; for a \
            subscription, only receiving is. With `group`, only that message group is paused, and receives return \
            the messages of the others.""")
    PauseView pause(
            @PathVariable String queue,
            @RequestBody(required = false) @Nullable PauseRequest body,
            DataGroupMutation mutation) {
        var asked = body == null ? PauseRequest.DEFAULT : body;
        var found = shardRouter.queue(queue);
        return paused(found, asked.withDefaultsFor(found.settings()), mutation);
    }

    @PostMapping("/resume")
    @Operation(operationId = "resumeQueue", summary = "Resume a queue", description = """
            Allows sending and receiving again. If the queue is not paused, nothing changes.""")
    PauseView resume(
            @PathVariable String queue,
            @RequestBody(required = false) @Nullable ResumeRequest body,
            DataGroupMutation mutation) {
        var group = body == null ? null : body.group();
        return paused(shardRouter.queue(queue), new PauseRequest(false, false, null, group), mutation);
    }

    private PauseView paused(QueueDefinition queue, PauseRequest asked, DataGroupMutation mutation) {
        mutation.check();
        var group = SendOptions.group(asked.group());
        var commands = ShardRouter.ofGroup(queue, group).stream()
                .map(shard -> asked.parse(shard))
                .toList();
        var dataGroupReplies = shardRouter.each(
                commands,
                command -> shardRouter.submit(
                        queue, mutation, "p" + command.shard().number(), command));
        if (dataGroupReplies.getFirst().result() instanceof QueueResult.Refused(var reason)) {
            throw mutation.refuse(QueueProblems.refused(queue.queue(), reason));
        }
        var first = Results.expect(dataGroupReplies.getFirst().result(), QueueResult.Paused.class);
        if (dataGroupReplies.stream().allMatch(dataGroupReply -> dataGroupReply.replayed())) {
            mutation.replayed();
        }
        return new PauseView(queue.queue().value(), group, first.sending(), first.receiving());
    }
}
