package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.MessageHeaderAccessor;

/** The names of the headers that a {@link QueueListener} receives besides the attributes and {@code contentType}. */
public final class QueueHeaders {

    static final String PREFIX = "holdfast_";

    /** The message ID, a string. */
    public static final String MESSAGE_ID = PREFIX + "messageId";

    /** The message group, a string; absent if there is none. On a reply, it sets the group. */
    public static final String GROUP = PREFIX + "messageGroup";

    /** The number of deliveries including this one, an integer. */
    public static final String ATTEMPT = PREFIX + "deliveryAttempt";

    /** The {@link ReceivedMessage}. */
    public static final String RECEIVED_MESSAGE = PREFIX + "receivedMessage";

    private QueueHeaders() {}

    static MessageHeaders of(ReceivedMessage message) {
        var headers = new MessageHeaderAccessor();
        headers.copyHeaders(message.attributes());
        headers.setHeader(MessageHeaders.CONTENT_TYPE, message.body().type());
        headers.setHeader(MESSAGE_ID, message.id());
        headers.setHeader(GROUP, message.group().isEmpty() ? null : message.group());
        headers.setHeader(ATTEMPT, message.attempt());
        headers.setHeader(RECEIVED_MESSAGE, message);
        return headers.getMessageHeaders();
    }
}
