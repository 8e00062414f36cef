package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.core.Payload;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.service.Envelope;
import io.holdfast.queue.service.MessageId;
import io.holdfast.queue.service.MessageSender;
import io.holdfast.queue.service.MessageSettler;
import io.holdfast.queue.service.ReceivedMessage;
import io.holdfast.web.Problem;
import io.holdfast.web.RequestInput;
import io.holdfast.web.json.StoredJson;
import io.swagger.v3.oas.annotations.media.Schema;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** The JSON responses about messages. */
@Component
final class MessageResponses {

    /** A sent message. */
    @Schema(name = "SentMessage")
    record SentView(
            String id,

            @Schema(description = "Whether it is a duplicate: a message with the same deduplication id was sent before")
            boolean duplicate) {}

    /** The result of one message of a batch. */
    @Schema(name = "BatchMessage")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record BatchItemView(
            @Schema(description = "The status that the message would have if sent individually")
            int status,

            @Nullable String id,
            @Nullable Boolean duplicate,

            @Schema(description = "Code of the problem if it was rejected") @Nullable
            String code,

            @Nullable String detail) {

        static BatchItemView of(MessageSender.SendResult sendResult) {
            var problem = sendResult.problem();
            return problem == null
                    ? new BatchItemView(
                            sendResult.duplicate() ? 200 : 201,
                            String.valueOf(sendResult.id()),
                            sendResult.duplicate(),
                            null,
                            null)
                    : new BatchItemView(
                            problem.type().status(), null, null, problem.type().code(), problem.detail());
        }
    }

    /** The result of a batch. */
    @Schema(name = "Batch")
    record BatchView(
            @Schema(description = "In the order of the request")
            List<BatchItemView> messages,

            @Schema(description = "Number of accepted messages, duplicates included")
            int accepted,

            int refused) {

        static BatchView of(List<MessageSender.SendResult> results) {
            int refused =
                    (int) results.stream().filter(one -> one.problem() != null).count();
            return new BatchView(results.stream().map(BatchItemView::of).toList(), results.size() - refused, refused);
        }
    }

    /** A received message. */
    @Schema(name = "ReceivedMessage")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record ReceivedView(
            String id,

            @Schema(description = "The receipt for settling this delivery of the message")
            String receipt,

            @Schema(description = "Number of deliveries, this one included")
            int attempt,

            @Schema(description = "Number of failures") int failures,

            @Schema(
                    description =
                            "Fencing token: grows with every delivery of the group, or of the shard if there is no group")
            String fence,

            @Nullable String group,
            int priority,
            String contentType,
            Map<String, String> attributes,

            @Schema(implementation = Object.class) Object body,

            @Schema(description = "Encoding of `body`: json, text or base64")
            String bodyEncoding,

            long ageMillis,

            @Schema(description = "How long it is hidden from other consumers")
            long visibilityMillis) {}

    /** Received messages. */
    @Schema(name = "Received")
    record ReceivedPageView(List<ReceivedView> messages) {}

    /** The result of settling one message. */
    @Schema(name = "SettledMessage")
    record ReceiptView(
            String id,
            String receipt,

            @Schema(description = "extend, fail, release or bury")
            String verdict) {}

    /** The result for one receipt. */
    @Schema(name = "SettledReceipt")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record OutcomeView(
            String receipt,

            @Schema(description = "done, already, stale, invalid, unavailable or unknown")
            String outcome,

            @Schema(description = "Why the item is invalid") @Nullable
            String detail) {}

    /** The results of a settlement, and the next messages. */
    @Schema(name = "Settled")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record SettledView(
            @Schema(
                    description =
                            "Ordered by list (acks, fails, releases, extends, dead), then by position in the list")
            List<OutcomeView> outcomes,

            @Schema(description = "The next messages, if the request has `receive`") @Nullable
            List<ReceivedView> messages,

            @Schema(description = "Code of the problem if the next messages could not be received") @Nullable
            String receiveCode) {

        static SettledView of(
                List<SettleRequest.Named> named,
                MessageSettler.Settlements settled,
                @Nullable List<ReceivedView> messages) {
            var outcomes = new ArrayList<OutcomeView>();
            var decided = settled.outcomes().iterator();
            for (var one : named) {
                outcomes.add(new OutcomeView(
                        one.receipt(),
                        RequestInput.word(one.decision() == null ? MessageSettler.Outcome.INVALID : decided.next()),
                        one.flaw()));
            }
            @Nullable Problem problem = settled.problem();
            return new SettledView(
                    outcomes, messages, problem == null ? null : problem.type().code());
        }
    }

    /** A message in the queue and its state. */
    @Schema(name = "Message")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record MessageView(
            String id,

            @Schema(description = "ready, in-flight, delayed or dead")
            String state,

            @Nullable String group,
            int priority,
            int attempts,
            int failures,
            long ageMillis,

            @Schema(description = "Time until it can be received or becomes visible again") @Nullable
            Long remainingMillis,

            @Schema(description = "Time until it expires") @Nullable
            Long ttlRemainingMillis,

            @Schema(description = "The consumer that holds the message") @Nullable
            String consumer,

            @Schema(description = "Why the message was dead-lettered") @Nullable
            String reason,

            @Schema(description = "Reason of the last failure") @Nullable
            String failure,

            @Schema(description = "Size of its body, content type and attributes")
            long bytes,

            @Nullable String contentType,
            @Nullable Map<String, String> attributes,

            @Schema(implementation = Object.class) @Nullable Object body,

            @Nullable String bodyEncoding,

            @Schema(description = WaitFields.REASON) @Nullable
            String waitReason,

            @Schema(description = WaitFields.MILLIS) @Nullable
            Long waitMillis) {}

    /** The result of cancelling or rescheduling a message. */
    @Schema(name = "DecidedMessage")
    record StateView(
            String id,

            @Schema(description = "CANCELLED or RESCHEDULED")
            String state) {}

    /** A page of messages. */
    @Schema(name = "MessagePage")
    record MessagePageView(
            List<MessageView> messages,

            @Schema(
                    description =
                            "Cursor for the next page; null on the last page. An empty page is not necessarily the last")
            @JsonInclude(JsonInclude.Include.ALWAYS)
            @Nullable
            String cursor) {}

    /** A body as a JSON value, and how it is encoded. */
    private record EncodedBody(Object value, String encoding) {}

    private final JsonMapper mapper;

    MessageResponses(JsonMapper mapper) {
        this.mapper = mapper;
    }

    /** @param isBase64 whether to encode every body in base64, which preserves its bytes */
    List<ReceivedView> received(List<ReceivedMessage> receivedMessages, boolean isBase64) {
        return receivedMessages.stream()
                .map(message -> received(message, isBase64))
                .toList();
    }

    private ReceivedView received(ReceivedMessage receivedMessage, boolean isBase64) {
        var lease = receivedMessage.lease();
        var envelope = receivedMessage.envelope();
        var body = isBase64 ? octets(envelope.body()) : shown(envelope);
        return new ReceivedView(
                receivedMessage.id().toString(),
                receivedMessage.receipt().toString(),
                lease.attempt(),
                lease.failures(),
                Long.toString(lease.fence()),
                lease.group(),
                lease.priority(),
                envelope.contentType(),
                envelope.attributes(),
                body.value(),
                body.encoding(),
                lease.ageMillis(),
                lease.visibilityMillis());
    }

    MessageView message(int shard, QueueQueryResult.MessageView message) {
        @Nullable Payload payload = message.payload();
        var envelope = payload == null ? null : Envelope.fromPayload(payload);
        var body = envelope == null ? null : shown(envelope);
        boolean remains = message.state() == MessageState.IN_FLIGHT || message.state() == MessageState.DELAYED;
        return new MessageView(
                new MessageId(shard, message.message()).toString(),
                RequestInput.word(message.state()),
                message.group(),
                message.priority(),
                message.attempts(),
                message.failures(),
                message.ageMillis(),
                remains ? message.remainingMillis() : null,
                message.ttlRemainingMillis() == 0 ? null : message.ttlRemainingMillis(),
                orNull(message.consumer()),
                orNull(message.reason()),
                orNull(message.failure()),
                message.bytes(),
                envelope == null ? null : envelope.contentType(),
                envelope == null ? null : envelope.attributes(),
                body == null ? null : body.value(),
                body == null ? null : body.encoding(),
                WaitFields.reason(message.waiting()),
                WaitFields.millis(message.waiting()));
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    /**
     * Encodes a body by its content type: JSON as JSON, text as text, and everything else, including invalid JSON or
     * text, as base64.
     */
    private EncodedBody shown(Envelope envelope) {
        var bytes = envelope.body();
        var type = envelope.contentType();
        if (ContentTypes.isJson(type) && bytes.length > 0) {
            var json = StoredJson.parse(mapper, ByteBuffer.wrap(bytes));
            return json == null ? octets(bytes) : new EncodedBody(json, "json");
        }
        return ContentTypes.isText(type) ? text(bytes) : octets(bytes);
    }

    private static EncodedBody text(byte[] bytes) {
        try {
            return new EncodedBody(
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(bytes))
                            .toString(),
                    "text");
        } catch (CharacterCodingException _) {
            return octets(bytes);
        }
    }

    private static EncodedBody octets(byte[] bytes) {
        return new EncodedBody(Base64.getEncoder().encodeToString(bytes), "base64");
    }
}
