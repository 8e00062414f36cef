package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The state, deadlines and attributes of a message that is still in its queue.
 *
 * @param remaining the rest of the delay or of the visibility timeout; zero in the other states
 * @param ttl the rest of the time to live; empty if there is none
 * @param attributes empty in the result of {@link MessageQueue#delayedMessages}
 */
public record MessageDetails(
        String id, MessageStatus status, Duration remaining, Optional<Duration> ttl, Map<String, String> attributes) {

    static MessageDetails of(JsonObject message) {
        var attributes = new LinkedHashMap<String, String>();
        message.object("attributes").members().forEach((name, value) -> attributes.put((String) name, (String) value));
        return new MessageDetails(
                message.text("id"),
                MessageStatus.of(message),
                Duration.ofMillis(message.number("remainingMillis", 0)),
                Optional.of(Duration.ofMillis(message.number("ttlRemainingMillis", 0)))
                        .filter(ttl -> !ttl.isZero()),
                attributes);
    }
}
