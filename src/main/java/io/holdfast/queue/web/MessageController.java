package io.holdfast.queue.web;

import io.holdfast.queue.service.MessageSender;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.MessageResponses.BatchView;
import io.holdfast.queue.web.MessageResponses.SentView;
import io.holdfast.web.Api;
import io.holdfast.web.ResourcePath;
import io.holdfast.web.openapi.ResponseSchema;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Sends messages, one or many at once. */
@RestController
@RequestMapping(Api.V1 + "/queues/{queue}/messages")
@Tag(name = "Queues")
class MessageController {

    /** Schema of the request body, which can be anything. */
    @Schema(name = "MessageBody", description = "Anything: JSON or not")
    record MessageBody() {}

    private final ShardRouter shardRouter;
    private final MessageParser messageParser;
    private final MessageSender messageSender;

    MessageController(ShardRouter shardRouter, MessageParser messageParser, MessageSender messageSender) {
        this.shardRouter = shardRouter;
        this.messageParser = messageParser;
        this.messageSender = messageSender;
    }

    @PostMapping
    @Operation(operationId = "sendMessage", summary = "Send a message", description = """
            The request body is the message body, in any format, and keeps its `Content-Type`. Options are headers, \
            or the query parameters in brackets: `Holdfast-Group` (group), `Holdfast-Deduplication-Id` \
            (deduplicationId), `Holdfast-Priority` (priority, 0 to 9), `Holdfast-Delay` (delay) or \
            `Holdfast-Deliver-At` (deliverAt, RFC 3339), `Holdfast-Ttl` (ttl), and any `Holdfast-Attribute-NAME` \
            (attribute.NAME). Percent-encode what a header cannot carry. CloudEvents are accepted in binary mode \
            (`ce-...` headers), in structured mode (`application/cloudevents+json`) and as a batch. By default, the \
            source and id of an event are its deduplication id, and its partition key is its group. The response is \
            sent when a majority has the message on disk. Any node accepts it.""")
    @SendHeaders
    @RequestBody(
            description = "The message body, in any format",
            content = @Content(mediaType = "application/json", schema = @Schema(implementation = MessageBody.class)))
    @ResponseSchema(SentView.class)
    ResponseEntity<?> send(
            @PathVariable String queue, @Parameter(hidden = true) SendOptions.Query query, DataGroupMutation mutation) {
        var found = shardRouter.queue(queue);
        if (MessageParser.isEventBatch(mutation, query)) {
            var results = messageSender.sendAll(found, messageParser.many(mutation), mutation);
            var all = BatchView.of(results);
            return CloudEvents.batchResponse(
                    results.stream().map(MessageSender.SendResult::problem), all, all.messages(), mutation);
        }
        var sendResult = messageSender.send(found, messageParser.one(mutation, query), mutation);
        var problem = sendResult.problem();
        if (problem != null) {
            throw mutation.refuse(problem);
        }
        var location = ResourcePath.of("queues", queue, "messages", String.valueOf(sendResult.id()));
        var answer = sendResult.duplicate() ? ResponseEntity.ok() : ResponseEntity.status(201);
        return answer.location(location).body(new SentView(String.valueOf(sendResult.id()), sendResult.duplicate()));
    }

    @PostMapping("/batch")
    @Operation(operationId = "sendMessages", summary = "Send several messages", description = """
            Up to 100 messages, 2 MiB in total: `{"messages": [...]}`, or one JSON message per line \
            (`application/x-ndjson`), or a batch of CloudEvents (`application/cloudevents-batch+json`). Each message \
            is accepted or rejected on its own, except that a 429 also applies to the later messages of the same \
            group; the response has a status for each. If some have 503 or 504, repeat \
            the whole request under the same idempotency key: nothing is sent twice.""")
    @RequestBody(
            content =
                    @Content(
                            mediaType = "application/json",
                            schema = @Schema(implementation = MessageParser.BatchRequest.class)))
    BatchView sendAll(@PathVariable String queue, DataGroupMutation mutation) {
        var found = shardRouter.queue(queue);
        return BatchView.of(messageSender.sendAll(found, messageParser.many(mutation), mutation));
    }
}
