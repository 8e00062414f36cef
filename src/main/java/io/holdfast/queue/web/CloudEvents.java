package io.holdfast.queue.web;

import io.holdfast.queue.service.Envelope;
import io.holdfast.queue.service.OutgoingMessage;
import io.holdfast.web.HeaderText;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.routing.DataGroupMutation;
import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * CloudEvents 1.0 over HTTP. Events of all modes are stored in one form: their attributes are attributes of the message
 * with the prefix {@code ce-}, and their data is its body.
 */
final class CloudEvents {

    static final String STRUCTURED = "application/cloudevents+json";
    static final String BATCH = "application/cloudevents-batch+json";

    private static final String PREFIX = Envelope.CLOUD_EVENT;
    private static final String VERSION = PREFIX + "specversion";
    private static final String JSON = "application/json";
    private static final List<String> REQUIRED = List.of(VERSION, PREFIX + "id", PREFIX + "source", PREFIX + "type");
    private static final int ID_LENGTH_MAX = 128;

    /** Fields of a structured event that are not attributes of the message. */
    private static final String CONTENT_TYPE = "datacontenttype";

    private static final String DATA = "data";
    private static final String BINARY_DATA = "data_base64";

    /** An escaped character in a quoted header value. */
    private static final Pattern ESCAPED = Pattern.compile("\\\\(.)");

    private CloudEvents() {}

    /** Whether the request is an event in binary mode, with its attributes in headers. */
    static boolean isBinary(HttpServletRequest request) {
        return request.getHeader(VERSION) != null;
    }

    static Envelope binary(HttpServletRequest request, String contentType, byte[] body) {
        var attributes = new TreeMap<String, String>();
        request.getHeaderNames().asIterator().forEachRemaining(name -> {
            var lower = name.toLowerCase(Locale.ROOT);
            if (lower.startsWith(PREFIX)) {
                attributes.put(lower, attribute(lower, request.getHeader(name)));
            }
        });
        return checked(contentType, attributes, body);
    }

    /** Decodes a header value, HTTP binding 3.1.3.2: it may be quoted, and is percent-encoded once. */
    private static String attribute(String name, String header) {
        var text = HeaderText.utf8(name, header).strip();
        boolean isQuoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"");
        return ContentTypes.headerText(
                name,
                isQuoted ? ESCAPED.matcher(text.substring(1, text.length() - 1)).replaceAll("$1") : text);
    }

    static Envelope structured(JsonNode event, JsonMapper mapper) {
        if (!event.isObject()) {
            throw ProblemException.badRequest("a CloudEvent must be a JSON object");
        }
        var attributes = new TreeMap<String, String>();
        event.propertyStream().forEach(field -> {
            switch (field.getKey()) {
                case DATA, BINARY_DATA, CONTENT_TYPE -> {
                    // handled below as the message body
                }
                default -> note(field, attributes);
            }
        });
        var type = event.hasNonNull(CONTENT_TYPE) ? event.path(CONTENT_TYPE).asString("") : JSON;
        return checked(type, attributes, data(event, type, mapper));
    }

    private static void note(Map.Entry<String, JsonNode> field, Map<String, String> attributes) {
        var value = field.getValue();
        if (value.isContainer() || value.isPojo()) {
            throw ProblemException.badRequest(
                    "the attribute \"" + field.getKey() + "\" of a CloudEvent must be a string, a number or a boolean");
        }
        if (!value.isNull()) {
            attributes.put(PREFIX + field.getKey().toLowerCase(Locale.ROOT), value.asString());
        }
    }

    private static byte[] data(JsonNode event, String type, JsonMapper mapper) {
        if (event.hasNonNull(BINARY_DATA)) {
            if (event.hasNonNull(DATA)) {
                throw ProblemException.badRequest(
                        "a CloudEvent cannot have both \"" + DATA + "\" and \"" + BINARY_DATA + "\"; omit one of them");
            }
            try {
                return Base64.getDecoder().decode(event.path(BINARY_DATA).asString(""));
            } catch (IllegalArgumentException e) {
                throw ProblemException.badRequest("\"" + BINARY_DATA + "\" is not base64: " + e.getMessage());
            }
        }
        if (!event.has(DATA)) {
            return new byte[0];
        }
        var data = event.get(DATA);
        return data.isString() && !ContentTypes.isJson(type)
                ? data.asString().getBytes(StandardCharsets.UTF_8)
                : mapper.writeValueAsBytes(data);
    }

    private static Envelope checked(String contentType, Map<String, String> attributes, byte[] body) {
        for (var name : REQUIRED) {
            if (attributes.getOrDefault(name, "").isEmpty()) {
                throw ProblemException.badRequest(
                        "a CloudEvent needs the attribute \"" + name.substring(PREFIX.length()) + "\"");
            }
        }
        return RequestInput.valid(() -> Envelope.of(contentType, attributes, body));
    }

    /**
     * Converts an event to a message. By default its source and id are the deduplication id, and its partition key is
     * the group.
     */
    static OutgoingMessage outgoingMessage(Envelope event, SendOptions sendOptions) {
        var id = event.attributes().get(PREFIX + "source")
                + '#'
                + event.attributes().get(PREFIX + "id");
        var group = event.attributes().get(PREFIX + "partitionkey");
        return new OutgoingMessage(
                sendOptions.group() == null ? SendOptions.group(group) : sendOptions.group(),
                sendOptions.deduplicationId() == null ? shortened(id) : sendOptions.deduplicationId(),
                sendOptions.priority(),
                sendOptions.delayMillis(),
                sendOptions.ttlMillis(),
                event);
    }

    private static String shortened(String id) {
        return id.length() <= ID_LENGTH_MAX ? id : DataGroupMutation.digest(id);
    }

    /**
     * Answers a batch. Senders of CloudEvents check only the status, so it is that of the first rejected event. When the
     * batch is repeated, the accepted events are duplicates.
     */
    static <T> ResponseEntity<T> batchResponse(
            Stream<@Nullable Problem> problems, T view, List<?> items, DataGroupMutation mutation) {
        var problem = problems.filter(Objects::nonNull).findFirst();
        if (problem.isPresent()) {
            throw mutation.refuse(problem.get().with("messages", items));
        }
        return ResponseEntity.ok(view);
    }
}
