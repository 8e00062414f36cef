package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.service.ReceiveOptions;
import io.holdfast.web.Durations;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The options of a receive, as JSON. */
@Schema(name = "ReceiveRequest")
record ReceiveRequest(
        @Schema(description = "Maximum number of messages: 1 to 100, by default 1", example = "10") @Nullable
        Integer max,

        @JsonProperty("wait")
        @Schema(description = "How long to wait for the first message: 0s to 20s, by default 0s", example = "10s")
        @Nullable
        String waitTime,

        @Schema(description = "Visibility timeout of the messages; by default the queue's setting") @Nullable
        String visibility,

        @Schema(
                description = "Name of the consumer, shown in the list of consumers and with its messages",
                example = "worker-7")
        @Nullable
        String consumer,

        @Schema(description = "Only from this shard; by default from any") @Nullable
        Integer shard,

        @Schema(
                description =
                        "Whether to deliver at most one message of each group, so that the messages can be processed in parallel; by default false")
        @Nullable
        Boolean onePerGroup) {

    static final Duration WAIT_MAX = Duration.ofSeconds(20);

    ReceiveOptions parse(ConsumerPreferences preferences) {
        int most = max == null ? 1 : max;
        if (most < 1 || most > QueueLimits.BATCH_MAX) {
            throw ProblemException.badRequest(
                    "\"max\" must be between 1 and " + QueueLimits.BATCH_MAX + ", not " + most);
        }
        return new ReceiveOptions(
                most,
                waitTime == null ? 0 : Durations.millis("wait", waitTime, WAIT_MAX),
                visibility == null
                        ? 0
                        : Durations.millis(
                                "visibility",
                                visibility,
                                QueueLimits.VISIBILITY_MILLIS_MIN,
                                QueueLimits.VISIBILITY_MILLIS_MAX),
                consumer == null ? "" : validName(consumer),
                shard,
                Boolean.TRUE.equals(onePerGroup),
                preferences.requeue(),
                preferences.retry(),
                preferences.prefetch());
    }

    private static String validName(String name) {
        return RequestInput.valid(() -> {
            QueueCommand.Receive.checkConsumer(name);
            return name;
        });
    }

    /** Fills in fields missing from the body with the query parameters. */
    ReceiveRequest or(ReceiveRequest query) {
        return new ReceiveRequest(
                max == null ? query.max : max,
                waitTime == null ? query.waitTime : waitTime,
                visibility == null ? query.visibility : visibility,
                consumer == null ? query.consumer : consumer,
                shard == null ? query.shard : shard,
                onePerGroup);
    }

    /** Parses a number in the query. */
    static @Nullable Integer number(String name, @Nullable String text) {
        return text == null ? null : RequestInput.integer(name, text);
    }
}
