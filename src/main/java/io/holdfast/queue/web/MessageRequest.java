package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.queue.service.Envelope;
import io.holdfast.queue.service.OutgoingMessage;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.json.OpaqueJson;
import io.swagger.v3.oas.annotations.media.Schema;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;

/** A message of a batch. */
@Schema(name = "MessageRequest")
@JsonInclude(JsonInclude.Include.NON_NULL)
record MessageRequest(
        @Schema(description = "The body as a JSON value of any kind", implementation = Object.class)
        @JsonDeserialize(using = OpaqueJson.class)
        @Nullable
        JsonNode body,

        @Schema(description = "The body as text, instead of `body`") @Nullable
        String text,

        @Schema(description = "The body in base64, instead of `body`") @Nullable
        String base64,

        @Schema(
                description = "Content type of the body; by default that of JSON, plain text or binary data",
                example = "application/json")
        @Nullable
        String contentType,

        @Schema(description = "Attributes: up to 32 names and values") @Nullable
        Map<String, String> attributes,

        @Schema(description = "Messages of one group are received in the order they were sent") @Nullable
        String group,

        @Schema(
                description =
                        "A second message with this id within the queue's deduplication window is dropped as a duplicate")
        @Nullable
        String deduplicationId,

        @Schema(description = "0 to 9, highest first; not allowed in an ordered group") @Nullable
        Integer priority,

        @Schema(description = "Delay before the message can be received", example = "30s") @Nullable
        String delay,

        @Schema(
                description = "Alternative to a delay: the time from which the message can be received, in RFC 3339",
                example = "2030-01-31T08:00:00Z")
        @Nullable
        String deliverAt,

        @Schema(description = "Time to live, starting when the message becomes available", example = "1d") @Nullable
        String ttl,

        @Schema(description = "The routing key in a topic; stored as the attribute `subject`", example = "eu.de.paid")
        @Nullable
        String subject) {

    private record Content(String type, byte[] bytes) {}

    OutgoingMessage parse(JsonMapper mapper, InstantSource clock) {
        var content = content(mapper);
        var named = new TreeMap<String, String>();
        if (attributes != null) {
            attributes.forEach((name, value) ->
                    named.put(name.toLowerCase(Locale.ROOT), RequestInput.required("attributes." + name, value)));
        }
        var sendOptions = SendOptions.of(
                group,
                deduplicationId,
                priority == null ? 0 : priority,
                SendOptions.delay(delay, deliverAt, clock),
                ttl);
        var envelope = RequestInput.valid(
                () -> Envelope.of(contentType == null ? content.type() : contentType, named, content.bytes()));
        var message = sendOptions.outgoingMessage(envelope);
        return subject == null ? message : message.withSubject(subject);
    }

    private Content content(JsonMapper mapper) {
        int given = (body == null ? 0 : 1) + (text == null ? 0 : 1) + (base64 == null ? 0 : 1);
        if (given != 1) {
            throw ProblemException.badRequest(
                    "a message must have exactly one of \"body\", \"text\" and \"base64\", not " + given);
        }
        if (text != null) {
            return new Content("text/plain;charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
        }
        if (base64 == null) {
            return new Content("application/json", mapper.writeValueAsBytes(body));
        }
        try {
            return new Content(Envelope.OCTETS, Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            throw ProblemException.badRequest("\"base64\" is not base64: " + e.getMessage());
        }
    }
}
