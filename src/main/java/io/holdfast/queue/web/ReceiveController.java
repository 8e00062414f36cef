package io.holdfast.queue.web;

import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.MessageReceiver;
import io.holdfast.queue.service.MessageSettler;
import io.holdfast.queue.service.ShardFigures;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.MessageResponses.ReceivedPageView;
import io.holdfast.queue.web.MessageResponses.SettledView;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.openapi.ResponseSchema;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Receives and settles messages. */
@RestController
@RequestMapping(Api.V1 + "/queues/{queue}")
@Tag(name = "Queues")
class ReceiveController {

    /** Response header: how many publications the subscription has missed. */
    private static final String SKIPPED = "Holdfast-Skipped";

    private final ShardRouter shardRouter;
    private final MessageReceiver messageReceiver;
    private final MessageSettler messageSettler;
    private final ReceiveReply receiveReply;

    ReceiveController(
            ShardRouter shardRouter,
            MessageReceiver messageReceiver,
            MessageSettler messageSettler,
            ReceiveReply receiveReply) {
        this.shardRouter = shardRouter;
        this.messageReceiver = messageReceiver;
        this.messageSettler = messageSettler;
        this.receiveReply = receiveReply;
    }

    @PostMapping("/receive")
    @Operation(operationId = "receiveMessages", summary = "Receive messages", description = """
            Each message is hidden from other consumers for `visibility`, and comes with a receipt to settle it. A \
            message that is not settled in time returns to the queue, which counts as a failure. 204 if there is no \
            message, after `wait` if given; waiting puts no load on the cluster. Fields omitted from the body can be \
            passed as query parameters. With `Accept: application/x-ndjson` the response has one message per line; \
            with `raw=true` it is the body of one message with its own content type, and everything else is in \
            headers. `Prefer: base64` returns every body in base64, byte for byte. With an `Idempotency-Key`, \
            `Prefer: retry` returns the messages of an earlier attempt without waiting, and `Prefer: requeue` returns \
            messages to the queue if the client has disconnected. With `Prefer: prefetch`, a message that is not settled \
            in time counts no failure, unless it was extended with `Prefer: start`.""")
    @ResponseSchema(ReceivedPageView.class)
    @Nullable
    ResponseEntity<Void> receive(
            @PathVariable String queue,
            @Parameter(description = "Whether the response is the body of one message")
                    @RequestParam(required = false)
                    @Nullable
                    String raw,
            @Parameter(description = "Alternative to the body field of the same name")
                    @RequestParam(required = false)
                    @Nullable
                    String max,
            @Parameter(description = "Alternative to the body field of the same name")
                    @RequestParam(required = false)
                    @Nullable
                    String wait,
            @Parameter(description = "Alternative to the body field of the same name")
                    @RequestParam(required = false)
                    @Nullable
                    String visibility,
            @Parameter(description = "Alternative to the body field of the same name")
                    @RequestParam(required = false)
                    @Nullable
                    String consumer,
            @RequestBody(required = false) @Nullable ReceiveRequest body,
            DataGroupMutation mutation)
            throws IOException {
        var query = new ReceiveRequest(ReceiveRequest.number("max", max), wait, visibility, consumer, null, null);
        var asked = body == null ? query : body.or(query);
        boolean isRaw = RequestInput.flag("raw", raw);
        var receiveOptions = asked.parse(ConsumerPreferences.of(mutation));
        if (isRaw && receiveOptions.max() != 1) {
            throw ProblemException.badRequest(
                    "with \"raw\" the response is the body of one message: leave \"max\" out, or send 1");
        }
        var found = shardRouter.queue(queue);
        var receivedMessages = messageReceiver.receive(found, receiveOptions, mutation);
        announceSkips(found, mutation);
        if (receivedMessages.isEmpty()) {
            return ResponseEntity.noContent().build();
        }
        if (isRaw) {
            receiveReply.raw(receivedMessages.getFirst(), mutation);
        } else if (wantsLines(mutation)) {
            receiveReply.lines(receivedMessages, mutation);
        } else {
            receiveReply.json(
                    new ReceivedPageView(receiveReply.views(receivedMessages, mutation)), receivedMessages, mutation);
        }
        return null;
    }

    private void announceSkips(QueueDefinition queue, DataGroupMutation mutation) {
        long skipped = ShardFigures.skippedPublications(shardRouter, queue);
        if (skipped > 0) {
            mutation.response().setHeader(SKIPPED, Long.toString(skipped));
        }
    }

    private static boolean wantsLines(DataGroupMutation mutation) {
        var accept = mutation.request().getHeader(HttpHeaders.ACCEPT);
        return accept != null && accept.contains(MessageParser.NDJSON);
    }

    @PostMapping(path = "/settle", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "settleMessages", summary = "Settle messages and receive more", description = """
            Settles each message by its receipt: `acks` acknowledges it, and it is deleted; `fails` reports a \
            failure, and it returns after `delay` or the queue's back-off, until it becomes a dead letter; \
            `releases` returns it without a failure; `extends` hides it for longer; `dead` makes it a dead letter at \
            once. The outcome for each receipt is `done`, `already` if it was already settled in the same way, or \
            `stale` if the message was delivered again or no longer exists; `invalid` if it is not a receipt of this \
            queue, or has an invalid value. With `receive` the next messages come in the same round trip, and `Prefer` applies as to a \
            receive. `Prefer: start` applies to all `extends`. Up to 100 receipts.""")
    @ResponseSchema(SettledView.class)
    @Nullable
    ResponseEntity<Void> settle(@PathVariable String queue, @RequestBody SettleRequest body, DataGroupMutation mutation)
            throws IOException {
        var found = shardRouter.queue(queue);
        var named = body.parse(found.settings().shards());
        var preferences = ConsumerPreferences.of(mutation);
        var receiveOptions = body.receive() == null ? null : body.receive().parse(preferences);
        var decisions = named.stream()
                .map(SettleRequest.Named::decision)
                .filter(Objects::nonNull)
                .toList();
        var settled = messageSettler.settle(found, decisions, preferences.start(), receiveOptions, mutation);
        announceSkips(found, mutation);
        var messages = receiveOptions == null ? null : receiveReply.views(settled.grants(), mutation);
        receiveReply.json(SettledView.of(named, settled, messages), settled.grants(), mutation);
        return null;
    }
}
