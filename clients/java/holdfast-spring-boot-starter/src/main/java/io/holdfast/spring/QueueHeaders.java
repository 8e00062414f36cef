package io.holdfast.spring;

import io.holdfast.client.Content;
import io.holdfast.client.Message;
import io.holdfast.client.ReceivedMessage;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.MessageHeaderAccessor;
import org.springframework.util.MimeType;

/** The names of the headers that a {@link QueueListener} receives besides the attributes and {@code contentType}. */
public final class QueueHeaders {

    static final String PREFIX = "holdfast_";

    private static final Set<String> SPRING_HEADERS =
            Set.of(MessageHeaders.ID, MessageHeaders.TIMESTAMP, MessageHeaders.CONTENT_TYPE);

    /** The message ID, a string. */
    public static final String MESSAGE_ID = PREFIX + "messageId";

    /** The message group, a string; absent if there is none. When sending, it sets the group. */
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

    /** Returns the message with the group and the attributes that the headers describe. */
    static Message copy(MessageHeaders headers, Message target) {
        var message = target;
        for (var header : headers.entrySet()) {
            var name = header.getKey();
            if (name.equals(GROUP)) {
                message = message.group(header.getValue().toString());
            } else if (!SPRING_HEADERS.contains(name) && !name.startsWith(PREFIX)) {
                message = message.attribute(name.toLowerCase(Locale.ROOT), String.valueOf(header.getValue()));
            }
        }
        return message;
    }

    /** Applies the content type to text or bytes, unless it was copied from a request and so describes another body. */
    static Object withContentType(Object payload, MessageHeaders headers) {
        var type = headers.get(MessageHeaders.CONTENT_TYPE);
        if (type == null
                || (headers.get(RECEIVED_MESSAGE) instanceof ReceivedMessage request
                        && type.equals(request.body().type()))) {
            return payload;
        }
        if (payload instanceof String text) {
            var charset = MimeType.valueOf(type.toString()).getCharset();
            return new Content(type.toString(), text.getBytes(charset == null ? StandardCharsets.UTF_8 : charset));
        }
        return payload instanceof byte[] bytes ? new Content(type.toString(), bytes) : payload;
    }
}
