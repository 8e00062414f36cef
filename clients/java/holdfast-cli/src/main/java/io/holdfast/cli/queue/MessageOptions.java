package io.holdfast.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Input;
import io.holdfast.cli.core.Target;
import io.holdfast.client.ApiRequest;
import io.holdfast.client.Content;
import io.holdfast.client.Message;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.core.JacksonException;

/** The options of a message that is sent to a queue or published to a topic. */
public final class MessageOptions {

    public static final String BODY = "without it, or with -, standard input is sent";

    public static final String TYPE_NOTE =
            "%nJSON is detected only in the argument, so use --type application/json with standard input.";

    private static final String TEXT = "text/plain";

    @Option(names = "--group", paramLabel = "G", description = "the message group, whose messages keep their order")
    @Nullable
    String group;

    @Option(names = "--delay", paramLabel = "30s", description = "deliver it after this time")
    @Nullable
    String delay;

    @Option(names = "--ttl", paramLabel = "1h", description = "how long it may wait for a consumer")
    @Nullable
    String ttl;

    @Option(names = "--priority", paramLabel = "0-9", description = "higher priorities are delivered first")
    @Nullable
    String priority;

    @Option(names = "--id", paramLabel = "ID", description = "the id by which a duplicate is dropped")
    @Nullable
    String id;

    @Option(names = "--type", paramLabel = "TYPE", description = "the content type; by default, JSON or text")
    @Nullable
    String type;

    /** Returns whether the text is a valid JSON object or array. */
    public static boolean isJsonDocument(String text) {
        try (var parser = Document.JSON.createParser(text)) {
            return text.matches("(?s)[{\\[].*[}\\]]")
                    && parser.nextToken().isStructStart()
                    && parser.skipChildren().nextToken() == null;
        } catch (JacksonException _) {
            return false;
        }
    }

    /** Parses the value of {@code --priority}. */
    public static int priorityOf(String text) {
        if (!text.matches("[0-9]")) {
            throw CommandFailure.misused("--priority must be 0 to 9, not '" + text + "'");
        }
        return Integer.parseInt(text);
    }

    /**
     * Returns the request that sends one message. The node checks the options, so every format of the API is accepted.
     *
     * @param body the text, or {@code -} for the input
     */
    public ApiRequest request(Target messages, String body, InputStream input) throws IOException {
        var contentType = typeOr(isJsonDocument(body) ? "application/json" : TEXT);
        return messages.with("deduplicationId", id)
                .with("ttl", ttl)
                .with("group", group)
                .with("delay", delay)
                .with("priority", priority)
                .request("POST")
                .body(body.equals("-") ? input.readAllBytes() : body.getBytes(UTF_8), contentType);
    }

    /** Returns a message with these options, other than the id, for the client's batches. */
    Message message(byte[] body) {
        var message = Message.of(new Content(typeOr(TEXT), body));
        if (group != null) {
            message = message.group(group);
        }
        if (delay != null) {
            message = message.delay(Input.duration("--delay", delay));
        }
        if (ttl != null) {
            var lifetime = Input.duration("--ttl", ttl);
            message = lifetime.isZero() ? message.neverExpires() : message.ttl(lifetime);
        }
        return priority == null ? message : message.priority(priorityOf(priority));
    }

    private String typeOr(String detected) {
        return type == null ? detected : Input.headerValue("--type", type);
    }
}
