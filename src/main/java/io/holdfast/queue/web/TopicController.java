package io.holdfast.queue.web;

import io.holdfast.queue.TopicName;
import io.holdfast.queue.service.ParsedMessage;
import io.holdfast.queue.service.TopicPublisher;
import io.holdfast.queue.service.TopicPublisher.PublishResult;
import io.holdfast.queue.web.TopicResponses.PublicationView;
import io.holdfast.queue.web.TopicResponses.PublishBatchView;
import io.holdfast.web.Api;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Publishes messages to topics. Subscriptions are queues; see {@link QueueController}. */
@RestController
@RequestMapping(Api.V1 + "/topics/{topic}/messages")
@Tag(name = "Queues")
class TopicController {

    private static final String OPTIONAL = "Whether a topic without subscriptions returns 200 instead of 404";

    private final MessageParser messageParser;
    private final TopicPublisher publisher;

    TopicController(MessageParser messageParser, TopicPublisher publisher) {
        this.messageParser = messageParser;
        this.publisher = publisher;
    }

    @PostMapping
    @Operation(operationId = "publishMessage", summary = "Publish a message to a topic", description = """
            Adds the message to all queues that have this `topic` and match its subject, or to none. A full or \
            paused queue rejects it, unless that queue has `"whenFull": "skip"`. The body and the options are those \
            of a send. Any node accepts it.""")
    @SendHeaders
    @RequestBody(
            description = "The message body, in any format",
            content =
                    @Content(
                            mediaType = "application/json",
                            schema = @Schema(implementation = MessageController.MessageBody.class)))
    ResponseEntity<Object> publish(
            @PathVariable String topic,
            @Parameter(
                            description = "Words separated by dots; by default none, or the type of a CloudEvent",
                            example = "eu.de.paid")
                    @RequestParam(required = false)
                    @Nullable
                    String subject,
            @Parameter(description = OPTIONAL) @RequestParam(defaultValue = "false") boolean optional,
            @Parameter(hidden = true) SendOptions.Query query,
            DataGroupMutation mutation) {
        if (MessageParser.isEventBatch(mutation, query)) {
            var results = submit(topic, messageParser.many(mutation), subject, optional, mutation);
            var all = PublishBatchView.of(results);
            return CloudEvents.batchResponse(
                    results.stream().map(PublishResult::problem), all, all.messages(), mutation);
        }
        var message = ParsedMessage.of(() -> messageParser.one(mutation, query));
        var result =
                submit(topic, List.of(message), subject, optional, mutation).getFirst();
        if (result.problem() != null) {
            return mutation.refuse(result.problem());
        }
        var view = PublicationView.of(result.publication());
        return ResponseEntity.status(view.status()).body(view);
    }

    @PostMapping("/batch")
    @Operation(operationId = "publishMessages", summary = "Publish several messages to a topic", description = """
            Takes the formats of a batch of sends, with a `subject` for each message. Each message reaches all \
            matching queues or none, and has its own status. A request can make 2,000 copies of 8 MiB in total.""")
    @RequestBody(
            content =
                    @Content(
                            mediaType = "application/json",
                            schema = @Schema(implementation = MessageParser.BatchRequest.class)))
    ResponseEntity<Object> publishAll(
            @PathVariable String topic,
            @Parameter(description = OPTIONAL) @RequestParam(defaultValue = "false") boolean optional,
            DataGroupMutation mutation) {
        return ResponseEntity.ok(
                PublishBatchView.of(submit(topic, messageParser.many(mutation), null, optional, mutation)));
    }

    private List<PublishResult> submit(
            String topic,
            List<ParsedMessage> messages,
            @Nullable String subject,
            boolean optional,
            DataGroupMutation mutation) {
        var addressed =
                messages.stream().map(message -> message.withSubject(subject)).toList();
        return publisher.publish(RequestInput.name(TopicName::new, topic), addressed, optional, mutation);
    }
}
