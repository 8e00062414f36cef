package io.holdfast.queue.service;

import io.holdfast.queue.NewMessage;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
                    deduplicationId == null ? 0 : fingerprint(payload.bytes()),
                    priority,
                    delayMillis,
                    ttlMillis,
                    payload);
        });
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
