package io.holdfast.queue.service;

import io.holdfast.queue.NewMessage;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;
import java.util.regex.Pattern;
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
    private static final Pattern TRACE_ATTRIBUTE = Pattern.compile("traceparent|tracestate|baggage|b3|x-b3-.+");

    OutgoingMessage withTtl(long millis) {
        return new OutgoingMessage(group, deduplicationId, priority, delayMillis, millis, envelope);
    }

    /** @throws io.holdfast.web.ProblemException if a value is outside the limits */
    NewMessage newMessage() {
        return RequestInput.valid(() -> {
            var payload = envelope.seal();
            return new NewMessage(
                    group,
                    deduplicationId,
                    deduplicationId == null ? 0 : fingerprint(withoutTraceContext(payload.bytes())),
                    priority,
                    delayMillis,
                    ttlMillis,
                    payload);
        });
    }

    private byte[] withoutTraceContext(byte[] payload) {
        var attributes = new TreeMap<>(envelope.attributes());
        return attributes.keySet().removeIf(TRACE_ATTRIBUTE.asMatchPredicate())
                ? new Envelope(envelope.contentType(), attributes, envelope.body())
                        .seal()
                        .bytes()
                : payload;
    }

    /**
     * A hash of payload and group, without delay, time to live and priority. Distinguishes a repeated message from
     * another one with the same deduplication id.
     */
    private long fingerprint(byte[] payload) {
        var digest = Sha256.begin();
        digest.update((group == null ? "-" : "+" + group + '\n').getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.wrap(digest.digest(payload)).getLong();
    }
}
