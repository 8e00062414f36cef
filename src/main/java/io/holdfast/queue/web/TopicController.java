package io.holdfast.queue.web;

import io.holdfast.queue.TopicName;
import io.holdfast.queue.service.ParsedMessage;
import io.holdfast.queue.service.TopicPublisher;
import io.holdfast.queue.service.TopicPublisher.PublishResult;
import io.holdfast.queue.service.TopicPublisher.Requirement;
import io.holdfast.queue.web.TopicResponses.PublicationView;
import io.holdfast.queue.web.TopicResponses.PublishBatchView;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.openapi.ResponseSchema;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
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
@Tag(name = "Queues") // generated clients name their classes after the released tag
class TopicController {

    private static final String OPTIONAL = "Whether a topic without subscriptions returns 200 instead of 404";
    private static final String MANDATORY = "Whether a message that matches no subscription gets 422 instead of 200";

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
    @Parameter(name = SendOptions.SUBJECT, in = ParameterIn.HEADER, description = "Alternative to `subject`")
    @RequestBody(
            description = "The message body, in any format",
            content =
                    @Content(
                            mediaType = "application/json",
                            schema = @Schema(implementation = MessageController.MessageBody.class)))
    @ResponseSchema(PublicationView.class)
    ResponseEntity<?> publish(
            @PathVariable String topic,
            @Parameter(
                            description = "Words separated by dots; by default none, or the type of a CloudEvent",
                            example = "eu.de.paid")
                    @RequestParam(required = false)
                    @Nullable
                    String subject,
            @Parameter(description = OPTIONAL) @RequestParam(defaultValue = "false") boolean optional,
            @Parameter(description = MANDATORY) @RequestParam(defaultValue = "false") boolean mandatory,
            @Parameter(hidden = true) SendOptions.Query query,
            DataGroupMutation mutation) {
        var requirement = requirement(optional, mandatory);
        var given = SendOptions.option(mutation, SendOptions.SUBJECT, subject);
        if (MessageParser.isEventBatch(mutation, query)) {
            var results = submit(topic, messageParser.many(mutation), given, requirement, mutation);
            var all = PublishBatchView.of(results);
            return CloudEvents.batchResponse(
                    results.stream().map(PublishResult::problem), all, all.messages(), mutation);
        }
        var message = ParsedMessage.of(() -> messageParser.one(mutation, query));
        var result =
                submit(topic, List.of(message), given, requirement, mutation).getFirst();
        if (result.problem() != null) {
            throw mutation.refuse(result.problem());
        }
        var view = PublicationView.of(result.publication());
        return ResponseEntity.status(view.status()).body(view);
    }

    @PostMapping("/batch")
    @Operation(operationId = "publishMessages", summary = "Publish several messages to a topic", description = """
            Takes the formats of a batch of sends, with a `subject` for each message. Each message reaches all \
            matching queues or none, and has its own status. A request can create at most 100 MiB of copies.""")
    @Parameter(
            name = SendOptions.SUBJECT,
            in = ParameterIn.HEADER,
            description = "Replaces the subject of each message")
    @RequestBody(
            content =
                    @Content(
                            mediaType = "application/json",
                            schema = @Schema(implementation = MessageParser.BatchRequest.class)))
    PublishBatchView publishAll(
            @PathVariable String topic,
            @Parameter(description = OPTIONAL) @RequestParam(defaultValue = "false") boolean optional,
            @Parameter(description = MANDATORY) @RequestParam(defaultValue = "false") boolean mandatory,
            DataGroupMutation mutation) {
        var requirement = requirement(optional, mandatory);
        var subject = SendOptions.option(mutation, SendOptions.SUBJECT, null);
        return PublishBatchView.of(submit(topic, messageParser.many(mutation), subject, requirement, mutation));
    }

    private static Requirement requirement(boolean optional, boolean mandatory) {
        if (optional && mandatory) {
            throw ProblemException.badRequest(
                    "\"optional\" and \"mandatory\" are mutually exclusive; send one of them");
        }
        if (mandatory) {
            return Requirement.MATCH;
        }
        return optional ? Requirement.NONE : Requirement.SUBSCRIPTION;
    }

    private List<PublishResult> submit(
            String topic,
            List<ParsedMessage> messages,
            @Nullable String subject,
            Requirement requirement,
            DataGroupMutation mutation) {
        var addressed =
                messages.stream().map(message -> message.withSubject(subject)).toList();
        return publisher.publish(RequestInput.name(TopicName::new, topic), addressed, requirement, mutation);
    }
}
