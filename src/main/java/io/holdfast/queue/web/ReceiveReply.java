package io.holdfast.queue.web;

import io.holdfast.queue.Subject;
import io.holdfast.queue.service.DeliveryClaims;
import io.holdfast.queue.service.Envelope;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.queue.service.ReceivedMessage;
import io.holdfast.queue.web.MessageResponses.ReceivedView;
import io.holdfast.web.ProblemException;
import io.holdfast.web.json.ResponseContent;
import io.holdfast.web.routing.DataGroupMutation;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes received messages to the response. If the client has disconnected, they return to the queue as if they had not
 * been delivered. If the client sent an idempotency key, they are kept for its retry unless it prefers otherwise.
 */
@Component
final class ReceiveReply {

    private static final String HEADER = "Holdfast-";

    /** The share of the 16 KB of response headers that attributes may use. */
    private static final int ATTRIBUTE_BYTES_MAX = 12 * 1_024;

    private final MessageResponses answers;
    private final DeliveryClaims claims;
    private final JsonMapper mapper;

    ReceiveReply(MessageResponses answers, DeliveryClaims claims, JsonMapper mapper) {
        this.answers = answers;
        this.claims = claims;
        this.mapper = mapper;
    }

    List<ReceivedView> views(List<ReceivedMessage> receivedMessages, DataGroupMutation mutation) {
        return answers.received(
                receivedMessages, ConsumerPreferences.of(mutation).base64());
    }

    void json(Object answer, List<ReceivedMessage> receivedMessages, DataGroupMutation mutation) throws IOException {
        write(MediaType.APPLICATION_JSON_VALUE, ResponseContent.json(mapper, answer), receivedMessages, mutation);
    }

    void lines(List<ReceivedMessage> receivedMessages, DataGroupMutation mutation) throws IOException {
        var views = views(receivedMessages, mutation);
        var lines = ResponseContent.encodedBy(out -> {
            for (var view : views) {
                mapper.writeValue(out, view);
                out.write('\n');
            }
        });
        write(MessageParser.NDJSON, lines, receivedMessages, mutation);
    }

    /** Writes the unchanged body of a message, and everything else about it in headers. */
    void raw(ReceivedMessage receivedMessage, DataGroupMutation mutation) throws IOException {
        var attributes = attributeHeaders(receivedMessage.envelope());
        int attributeBytes = attributes.entrySet().stream()
                .mapToInt(header -> header.getKey().length() + header.getValue().length() + ": \r\n".length())
                .sum();
        if (attributeBytes > ATTRIBUTE_BYTES_MAX) {
            // No other request can deliver the message: a retry of this one is refused too.
            claims.release(List.of(receivedMessage));
            throw new ProblemException(QueueProblems.headersTooLarge(receivedMessage.id()));
        }
        var response = mutation.response();
        var lease = receivedMessage.lease();
        response.setHeader(HEADER + "Message-Id", receivedMessage.id().toString());
        response.setHeader(HEADER + "Receipt", receivedMessage.receipt().toString());
        response.setHeader(HEADER + "Attempt", Integer.toString(lease.attempt()));
        response.setHeader(HEADER + "Failures", Integer.toString(lease.failures()));
        response.setHeader(HEADER + "Fence", Long.toString(lease.fence()));
        response.setHeader(SendOptions.PRIORITY, Integer.toString(lease.priority()));
        response.setHeader(HEADER + "Age-Millis", Long.toString(lease.ageMillis()));
        response.setHeader(HEADER + "Visibility-Millis", Long.toString(lease.visibilityMillis()));
        if (lease.group() != null) {
            response.setHeader(SendOptions.GROUP, ContentTypes.headerValue(lease.group()));
        }
        var subject = attributes.get(SendOptions.ATTRIBUTE + Subject.ATTRIBUTE);
        if (subject != null && attributeBytes + subject.length() <= ATTRIBUTE_BYTES_MAX) {
            response.setHeader(SendOptions.SUBJECT, subject);
        }
        attributes.forEach(response::setHeader);
        write(
                receivedMessage.envelope().contentType(),
                ResponseContent.of(receivedMessage.envelope().body()),
                List.of(receivedMessage),
                mutation);
    }

    private static Map<String, String> attributeHeaders(Envelope envelope) {
        var headers = new TreeMap<String, String>();
        envelope.attributes()
                .forEach((name, value) -> headers.put(
                        name.startsWith(Envelope.CLOUD_EVENT) ? name : SendOptions.ATTRIBUTE + name,
                        ContentTypes.headerValue(value)));
        return headers;
    }

    private void write(
            String contentType,
            ResponseContent body,
            List<ReceivedMessage> receivedMessages,
            DataGroupMutation mutation)
            throws IOException {
        var response = mutation.response();
        try {
            if (!receivedMessages.isEmpty() && !mutation.isClientThere()) {
                throw new EOFException("the client has disconnected");
            }
            response.setContentType(contentType);
            body.writeTo(response);
            response.getOutputStream().flush();
        } catch (IOException e) {
            if (!mutation.isRepeatable() || ConsumerPreferences.of(mutation).requeue()) {
                claims.releaseUnclaimed(receivedMessages, mutation);
            }
            throw e;
        }
    }
}
