package io.holdfast.queue.web;

import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Cancel;
import io.holdfast.queue.QueueCommand.Reschedule;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery.OfMessage;
import io.holdfast.queue.QueueQuery.Peek;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.Refused;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.Envelope;
import io.holdfast.queue.service.MessageId;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.MessageResponses.MessagePageView;
import io.holdfast.queue.web.MessageResponses.MessageView;
import io.holdfast.queue.web.MessageResponses.StateView;
import io.holdfast.web.Api;
import io.holdfast.web.Page;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.RequestMemory;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PatchMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Shows messages without receiving them, and cancels or reschedules those that are not in flight. */
@RestController
@RequestMapping(path = Api.V1 + "/queues/{queue}/messages", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class PeekController {

    /** Maximum number of messages on a page with bodies, which are large and all in memory. */
    private static final int BODIES_MAX = 10;

    /** Value of {@code state} for all states. */
    private static final String ALL = "all";

    /** The new delay or priority of a message. */
    @Schema(name = "RescheduleRequest")
    record RescheduleRequest(
            @Schema(description = "Delay from now before the message can be received; 0s for none", example = "10m")
            @Nullable
            String delay,

            @Schema(
                    description =
                            "Alternative to a delay: the time from which the message can be received, in RFC 3339",
                    example = "2030-01-31T08:00:00Z")
            @Nullable
            String deliverAt,

            @Schema(description = "0 to 9, highest first; not allowed in an ordered group") @Nullable
            Integer priority) {}

    /** The filter of a page. */
    private record PeekFilter(
            @Nullable MessageState state, @Nullable String group, boolean bodies, int limit) {}

    /** Keeps the delay or the priority as it is. */
    private static final int KEEP = -1;

    private final ShardRouter shardRouter;
    private final MessageResponses answers;

    PeekController(ShardRouter shardRouter, MessageResponses answers) {
        this.shardRouter = shardRouter;
        this.answers = answers;
    }

    @GetMapping
    @Operation(operationId = "peekMessages", summary = "Browse the messages of a queue", description = """
            Lists messages by shard, in send order, without receiving them. A page shows the messages that are there \
            when it is read. A request scans at most a few thousand messages, so a page can be short, even empty, \
            without being the last: continue while there is a `cursor`.""")
    MessagePageView peek(
            @PathVariable String queue,
            @Parameter(description = "ready, in-flight, delayed or dead; by default all")
                    @RequestParam(required = false)
                    @Nullable
                    String state,
            @Parameter(description = "Only messages of this group") @RequestParam(required = false) @Nullable
                    String group,
            @Parameter(description = "Whether to include the bodies; limits the page to 10 messages")
                    @RequestParam(required = false)
                    @Nullable
                    String bodies,
            @Parameter(description = "Maximum number of rows per page: 1 to 100, by default 100")
                    @RequestParam(required = false)
                    @Nullable
                    String limit,
            @Parameter(description = "The `cursor` returned with the previous page")
                    @RequestParam(required = false)
                    @Nullable
                    String cursor) {
        var found = shardRouter.existing(queue);
        boolean withBodies = RequestInput.flag("bodies", bodies);
        var look = new PeekFilter(state(state), SendOptions.group(group), withBodies, limit(limit, withBodies));
        var row = Page.rowBefore(cursor);
        var after = row == null ? null : MessageId.cursor(row);
        return page(found, ShardRouter.ofGroup(found, look.group()), after, look);
    }

    private MessagePageView page(QueueDefinition queue, List<Shard> of, @Nullable MessageId after, PeekFilter look) {
        var views = new ArrayList<MessageView>();
        for (var shard : of) {
            if (after != null && shard.number() < after.shard()) {
                continue;
            }
            if (views.size() == look.limit()) {
                return new MessagePageView(views, Page.cursorAfter(new MessageId(shard.number(), 0)));
            }
            long from = after != null && shard.number() == after.shard() ? after.number() : 0;
            int left = look.limit() - views.size();
            var messages =
                    shardRouter.ask(queue, new Peek(shard, look.state(), look.group(), from, left, look.bodies()));
            reserve(messages.messages());
            messages.messages().forEach(message -> views.add(answers.message(shard.number(), message)));
            if (messages.next() != 0) {
                return new MessagePageView(views, Page.cursorAfter(new MessageId(shard.number(), messages.next())));
            }
        }
        return new MessagePageView(views, null);
    }

    private static @Nullable MessageState state(@Nullable String text) {
        return text == null || text.equals(ALL) ? null : RequestInput.choice("state", text, MessageState.READY);
    }

    private static int limit(@Nullable String text, boolean bodies) {
        int most = bodies ? BODIES_MAX : QueueLimits.PAGE_MAX;
        int limit = text == null ? most : RequestInput.integer("limit", text);
        if (limit < 1 || limit > most) {
            throw ProblemException.badRequest(
                    "\"limit\" must be between 1 and " + most + (bodies ? " with \"bodies\"" : "") + ", not " + limit);
        }
        return limit;
    }

    @GetMapping("/{id}")
    @Operation(operationId = "getMessage", summary = "Get a message", description = """
            Returns the message with its body, without receiving it. Linearizable on every node.""")
    MessageView get(
            @PathVariable String queue,
            @Parameter(description = "The message", example = QueueExamples.MESSAGE) @PathVariable String id) {
        var message = MessageId.parse(id);
        var definition = shardRouter.existing(queue);
        var found = shardRouter
                .ask(definition, new OfMessage(shard(definition, message), message.number()))
                .messages();
        if (found.isEmpty()) {
            throw new ProblemException(QueueProblems.unknownMessage(message));
        }
        reserve(found);
        return answers.message(message.shard(), found.getFirst());
    }

    private static void reserve(List<QueueQueryResult.MessageView> messages) {
        long bytes = messages.stream()
                .filter(message -> message.payload() != null)
                .mapToLong(QueueQueryResult.MessageView::bytes)
                .sum();
        RequestMemory.current().reserve(Envelope.RESPONSE_COPIES * bytes);
    }

    @DeleteMapping("/{id}")
    @Operation(operationId = "cancelMessage", summary = "Cancel a message", description = """
            Deletes a message that is ready, delayed or dead. A message in flight can only be settled, with its \
            receipt: 409 `message-in-flight`.""")
    StateView cancel(
            @PathVariable String queue,
            @Parameter(description = "The message", example = QueueExamples.LATER) @PathVariable String id,
            DataGroupMutation mutation) {
        var message = MessageId.parse(id);
        var definition = shardRouter.existing(queue);
        return decide(
                definition, message, new Cancel(shard(definition, message), message.number()), "CANCELLED", mutation);
    }

    @PatchMapping(path = "/{id}", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "rescheduleMessage", summary = "Reschedule a message", description = """
            Changes the delay or the priority of a message that is ready or delayed. A `delay` of `0s` makes it \
            ready now. A message of an ordered group keeps its place, and has no priority. \
            A message that is in flight or dead is not changed.""")
    StateView reschedule(
            @PathVariable String queue,
            @Parameter(description = "The message", example = QueueExamples.LATER) @PathVariable String id,
            @RequestBody RescheduleRequest body,
            DataGroupMutation mutation) {
        var message = MessageId.parse(id);
        var definition = shardRouter.existing(queue);
        var shard = shard(definition, message);
        boolean timed = body.delay() != null || body.deliverAt() != null;
        if (!timed && body.priority() == null) {
            throw ProblemException.badRequest("a reschedule needs \"delay\", \"deliverAt\" or \"priority\"");
        }
        long delay = timed ? SendOptions.delay(body.delay(), body.deliverAt(), mutation.clock()) : KEEP;
        int priority = body.priority() == null ? KEEP : body.priority();
        if (body.priority() != null && priority < 0) {
            throw ProblemException.badRequest(
                    "\"priority\" must be between 0 and " + QueueLimits.PRIORITY_MAX + ", not " + priority);
        }
        var command = RequestInput.valid(() -> new Reschedule(shard, message.number(), delay, priority));
        return decide(definition, message, command, "RESCHEDULED", mutation);
    }

    private StateView decide(
            QueueDefinition queue, MessageId message, QueueCommand command, String done, DataGroupMutation mutation) {
        mutation.check();
        var dataGroupReply = shardRouter.submit(queue, mutation, "", command);
        if (dataGroupReply.replayed()) {
            mutation.replayed();
        }
        if (dataGroupReply.result() instanceof Refused(var reason)) {
            throw mutation.refuse(
                    reason == Reason.NO_MESSAGE
                            ? QueueProblems.unknownMessage(message)
                            : QueueProblems.refused(command.shard().queue(), reason));
        }
        return new StateView(message.toString(), done);
    }

    private static Shard shard(QueueDefinition found, MessageId message) {
        if (message.shard() >= found.settings().shards()) {
            throw new ProblemException(QueueProblems.unknownMessage(message));
        }
        return new Shard(found.queue(), message.shard());
    }
}
