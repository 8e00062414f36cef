package io.holdfast.queue.web;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.ScheduleCommand.Activity;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.service.CronSyntax;
import io.holdfast.web.Durations;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The settings of a schedule. */
@Schema(name = "ScheduleRequest")
@JsonInclude(JsonInclude.Include.ALWAYS)
record ScheduleRequest(
        @Schema(description = "Five fields, six with seconds first, or a macro such as @daily", example = "30 2 * * *")
        @Nullable
        String cron,

        @Schema(description = "Instead of `cron`: a period in whole seconds, aligned to the epoch") @Nullable
        String every,

        @Schema(description = "The IANA time zone of `cron`; by default UTC", example = "Europe/Berlin") @Nullable
        String zone,

        @Schema(description = "While the previous message is unfinished: skip (the default) or allow") @Nullable
        String overlap,

        @Schema(description = "How late an occurrence may be sent; by default 365d") @Nullable
        String catchUp,

        @Schema(description = "If omitted, an existing schedule keeps its state, and a new one is active") @Nullable
        Boolean paused,

        @Schema(requiredMode = REQUIRED) @Nullable MessageRequest message) {

    static final String UTC = "UTC";
    static final String CATCH_UP = "365d";
    private static final long SECOND = 1_000;
    private static final Set<String> ZONES = Set.copyOf(ZoneId.getAvailableZoneIds());

    Activity activity() {
        if (paused == null) {
            return Activity.UNCHANGED;
        }
        return paused ? Activity.PAUSED : Activity.ACTIVE;
    }

    ScheduleDefinition parse(Function<MessageRequest, NewMessage> messageParser) {
        var timing = timing();
        var content = RequestInput.required("message", message);
        if (content.deduplicationId() != null || content.deliverAt() != null) {
            throw ProblemException.badRequest(
                    "\"deduplicationId\" and \"deliverAt\" cannot apply to a recurring message; omit them");
        }
        return new ScheduleDefinition(
                timing,
                RequestInput.choice("overlap", overlap, ScheduleDefinition.Overlap.SKIP),
                millis("catchUp", Objects.requireNonNullElse(catchUp, CATCH_UP)),
                messageParser.apply(content));
    }

    private ScheduleDefinition.Timing timing() {
        var zoneName = Objects.requireNonNullElse(zone, UTC);
        if (!ZONES.contains(zoneName)) {
            throw ProblemException.badRequest(
                    "\"zone\" must be an IANA time zone such as Europe/Berlin, not " + RequestInput.quoted(zoneName));
        }
        var expression = cron;
        if (expression != null && every == null) {
            var normal = RequestInput.valid(() -> CronSyntax.normalize(expression));
            return new ScheduleDefinition.Timing(normal, 0, zoneName);
        }
        if (expression != null || every == null) {
            throw ProblemException.badRequest("a schedule must have exactly one of \"cron\" and \"every\"");
        }
        if (!zoneName.equals(UTC)) {
            throw ProblemException.badRequest("\"every\" does not depend on a zone; omit \"zone\", or use \"cron\"");
        }
        long period = millis("every", every);
        if (period % SECOND != 0) {
            throw ProblemException.badRequest("\"every\" must be whole seconds, not " + RequestInput.quoted(every));
        }
        return new ScheduleDefinition.Timing(null, period, UTC);
    }

    private static long millis(String field, String text) {
        return Durations.millis(field, text, SECOND, QueueLimits.DELAY_MILLIS_MAX);
    }
}
