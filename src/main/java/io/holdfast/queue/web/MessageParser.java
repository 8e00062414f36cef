package io.holdfast.queue.web;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import io.holdfast.cluster.NodeRuntime;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.service.Envelope;
import io.holdfast.queue.service.OutgoingMessage;
import io.holdfast.queue.service.ParsedMessage;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.json.JsonInput;
import io.holdfast.web.routing.DataGroupMutation;
import io.swagger.v3.oas.annotations.media.Schema;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses messages from requests, in all supported formats. */
@Component
final class MessageParser {

    static final String NDJSON = "application/x-ndjson";

    /** Several messages to send. */
    @Schema(name = "BatchRequest")
    record BatchRequest(
            @Schema(description = "1 to 100 messages", requiredMode = REQUIRED) @Nullable
            List<MessageRequest> messages) {}

    /** A {@link BatchRequest} whose messages are still unparsed, so that an invalid one does not reject the others. */
    private record Batch(@Nullable List<MessageTree> messages) {}

    private final JsonMapper mapper;
    private final JsonInput json;
    private final InstantSource clock;

    MessageParser(JsonMapper mapper, JsonInput json, NodeRuntime runtime) {
        this.mapper = mapper;
        this.json = json;
        this.clock = runtime.clock();
    }

    /** Whether a request to the path of single messages is a batch of CloudEvents, which must have no options. */
    static boolean isEventBatch(DataGroupMutation mutation, SendOptions.Query query) {
        if (!ContentTypes.is(String.valueOf(mutation.request().getContentType()), CloudEvents.BATCH)) {
            return false;
        }
        if (!SendOptions.of(mutation, query).equals(SendOptions.NONE)
                || !SendOptions.attributes(mutation, query).isEmpty()) {
            throw ProblemException.badRequest(
                    "a batch of CloudEvents takes no options or attributes in headers or in the query; send the events one by one");
        }
        return true;
    }

    /** Parses a request that is one message. */
    OutgoingMessage one(DataGroupMutation mutation, SendOptions.Query query) {
        var request = mutation.request();
        var given = request.getContentType();
        var type = given == null ? Envelope.OCTETS : given;
        mutation.addToFingerprint("content-type:" + type);
        var sendOptions = SendOptions.of(mutation, query);
        var attributes = SendOptions.attributes(mutation, query);
        if (!attributes.isEmpty() && (ContentTypes.is(type, CloudEvents.STRUCTURED) || CloudEvents.isBinary(request))) {
            throw ProblemException.badRequest("a CloudEvent has attributes of its own; send "
                    + String.join(", ", attributes.keySet()) + " as extension attributes of the event");
        }
        if (ContentTypes.is(type, CloudEvents.STRUCTURED)) {
            return CloudEvents.outgoingMessage(
                    CloudEvents.structured(mutation.json(MessageTree.class).fields(), mapper), sendOptions);
        }
        if (CloudEvents.isBinary(request)) {
            var event = CloudEvents.binary(request, type, mutation.body());
            mutation.addToFingerprint(event.attributes().toString());
            return CloudEvents.outgoingMessage(event, sendOptions);
        }
        mutation.addToFingerprint(attributes.toString());
        return sendOptions.outgoingMessage(RequestInput.valid(() -> Envelope.of(type, attributes, mutation.body())));
    }

    /**
     * Parses a request with several messages. Each is parsed on its own: an invalid one does not reject the others.
     */
    List<ParsedMessage> many(DataGroupMutation mutation) {
        var type = String.valueOf(mutation.request().getContentType());
        mutation.addToFingerprint("content-type:" + type);
        if (ContentTypes.is(type, CloudEvents.BATCH)) {
            return events(mutation.jsonParts(MessageTree[].class));
        }
        return ContentTypes.is(type, NDJSON) ? lines(mutation) : messages(mutation.jsonParts(Batch.class));
    }

    private static void checkCount(long count) {
        if (count == 0 || count > QueueLimits.BATCH_MAX) {
            throw ProblemException.badRequest(
                    "a batch must have 1 to " + QueueLimits.BATCH_MAX + " messages, not " + count);
        }
    }

    private List<ParsedMessage> events(MessageTree[] events) {
        checkCount(events.length);
        return Arrays.stream(events)
                .map(event -> ParsedMessage.of(() -> CloudEvents.outgoingMessage(
                        CloudEvents.structured(json.convert(event.fields(), JsonNode.class), mapper),
                        SendOptions.NONE)))
                .toList();
    }

    private List<ParsedMessage> lines(DataGroupMutation mutation) {
        var text = JsonInput.text(mutation.body());
        Supplier<Stream<String>> lines = () -> text.lines().filter(line -> !line.isBlank());
        checkCount(lines.get().count());
        return lines.get()
                .map(line -> ParsedMessage.of(
                        () -> json.read(line.getBytes(StandardCharsets.UTF_8), MessageRequest.class, mutation.memory())
                                .parse(mapper, clock)))
                .toList();
    }

    private List<ParsedMessage> messages(Batch batch) {
        var messages = RequestInput.required("messages", batch.messages());
        checkCount(messages.size());
        return messages.stream()
                .map(message -> ParsedMessage.of(() ->
                        json.convert(message.fields(), MessageRequest.class).parse(mapper, clock)))
                .toList();
    }
}
