package io.holdfast.queue.service;

import io.holdfast.queue.NewMessage;
import io.holdfast.queue.Subject;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/** A message to send, parsed from a request and not checked against the limits yet. */
public record OutgoingMessage(
        @Nullable String group,
        @Nullable String deduplicationId,
        int priority,
        long delayMillis,
        long ttlMillis,
        Envelope envelope) {

    /** Selects the queue's default time to live. */
    public static final long TTL_QUEUE_DEFAULT = 0;

    /** Requests that the message never expire. */
    public static final long TTL_UNLIMITED = -1;

    /** The attributes in which tracers propagate a W3C or B3 context. Each send of a message has another one. */
    private static final Pattern TRACE_ATTRIBUTE = Pattern.compile("(ce-)?(traceparent|tracestate|baggage|b3|x-b3-.+)");

    /** The routing key for a topic; empty if there is none. */
    String subject() {
        return envelope.attributes().getOrDefault(Subject.ATTRIBUTE, "");
    }

    /**
     * Sets the subject attribute.
     *
     * @param given replaces the attribute; null to keep it, or else to use the type of a CloudEvent
     */
    public OutgoingMessage withSubject(@Nullable String given) {
        var attributes = new TreeMap<>(envelope.attributes());
        var own = attributes.get(Subject.ATTRIBUTE);
        var subject = given != null ? given : own != null ? own : attributes.get(Envelope.CLOUD_EVENT + "type");
        if (subject == null) {
            return this;
        }
        attributes.put(Subject.ATTRIBUTE, RequestInput.normal(subject));
        var addressed = RequestInput.valid(() -> new Envelope(envelope.contentType(), attributes, envelope.body()));
        return new OutgoingMessage(group, deduplicationId, priority, delayMillis, ttlMillis, addressed);
    }

    /**
     * @param longestTtlMillis replaces {@link #TTL_UNLIMITED}
     * @throws ProblemException if a value is outside the limits
     */
    NewMessage newMessage(int bodyMax, long longestTtlMillis) {
        if (envelope.body().length > bodyMax) {
            throw new ProblemException(QueueProblems.tooLarge("a message body", bodyMax));
        }
        return RequestInput.valid(() -> {
            var payload = envelope.toPayload();
            return new NewMessage(
                    group,
                    deduplicationId,
                    deduplicationId == null ? 0 : fingerprint(withoutTraceContext(payload.bytes())),
                    priority,
                    delayMillis,
                    ttlMillis == TTL_UNLIMITED ? longestTtlMillis : ttlMillis,
                    payload);
        });
    }

    private byte[] withoutTraceContext(byte[] payload) {
        var attributes = new TreeMap<>(envelope.attributes());
        return attributes.keySet().removeIf(TRACE_ATTRIBUTE.asMatchPredicate())
                ? new Envelope(envelope.contentType(), attributes, envelope.body())
                        .toPayload()
                        .bytes()
                : payload;
    }

    /**
     * A hash of payload and group, without delay, time to live and priority. Distinguishes a repeated message from
     * another one with the same deduplication id.
     */
    private long fingerprint(byte[] payload) {
        var digest = DigestUtils.getSha256Digest();
        digest.update((group == null ? "-" : "+" + group + '\n').getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.wrap(digest.digest(payload)).getLong();
    }
}
