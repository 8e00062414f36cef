package io.holdfast.client;

/**
 * The state of a message that is still in its queue.
 *
 * @param state {@code ready}, {@code delayed}, {@code in-flight} or {@code dead}
 * @param attempts how often the message has been delivered
 * @param failures how many of the deliveries have failed or timed out
 * @param reason why the message is dead; empty in the other states
 * @param failure the text of the last failure; empty if there is none
 */
public record MessageStatus(String state, long attempts, long failures, String reason, String failure) {

    static MessageStatus of(JsonObject message) {
        return new MessageStatus(
                message.requiredText("state"),
                message.number("attempts", 0),
                message.number("failures", 0),
                message.text("reason"),
                message.text("failure"));
    }
}
