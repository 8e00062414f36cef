package io.holdfast.cli.schedule;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.queue.MessageOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** The options that define a schedule and its message. */
public final class ScheduleOptions {

    @Option(
            names = "--cron",
            paramLabel = "EXPRESSION",
            description = "five fields, six with seconds, or a macro such as @daily")
    @Nullable
    String cron;

    @Option(names = "--zone", paramLabel = "ZONE", description = "the time zone of the expression; by default UTC")
    @Nullable
    String zone;

    @Option(
            names = "--every",
            paramLabel = "5m",
            description = "a fixed interval instead of an expression; at least 1s")
    @Nullable
    String every;

    @Option(
            names = "--overlap",
            paramLabel = "skip|allow",
            description = "by default, an occurrence is skipped while the previous message is unfinished")
    @Nullable
    String overlap;

    @Option(names = "--catch-up", paramLabel = "1h", description = "how late a missed occurrence may still be sent")
    @Nullable
    String catchUp;

    @Option(names = "--group", paramLabel = "G", description = "the message group")
    @Nullable
    String group;

    @Option(names = "--ttl", paramLabel = "1h", description = "how long a message may wait for a consumer")
    @Nullable
    String ttl;

    @Option(names = "--priority", paramLabel = "0-9", description = "higher priorities are delivered first")
    @Nullable
    String priority;

    @Option(names = "--type", paramLabel = "TYPE", description = "the content type; by default, JSON or text")
    @Nullable
    String type;

    ObjectNode definition(String body) {
        if (cron == null && every == null) {
            throw CommandFailure.misused("schedule create: specify --cron or --every");
        }
        var definition = Document.JSON.createObjectNode();
        var message = definition.putObject("message");
        if (type == null && MessageOptions.isJsonDocument(body)) {
            message.putRawValue("body", new RawValue(body));
        } else {
            message.put("text", body);
        }
        if (priority != null) {
            message.put("priority", MessageOptions.priorityOf(priority));
        }
        message.put("group", group).put("ttl", ttl).put("contentType", type).removeNulls();
        return definition
                .put("cron", cron)
                .put("every", every)
                .put("zone", zone)
                .put("overlap", overlap)
                .put("catchUp", catchUp)
                .removeNulls();
    }
}
