package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.core.Bounds;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Subscription;
import io.holdfast.queue.TopicName;
import io.holdfast.web.Durations;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The settings of a queue; those that are left out get their defaults. */
@Schema(name = "DefineQueueRequest")
@JsonInclude(JsonInclude.Include.ALWAYS) // a plan compares absent settings too
record DefineQueueRequest(
        @Schema(
                description = "Number of shards: 1 to 64, by default 1, which is strictly ordered; or auto for as"
                        + " many as there are data groups. It cannot change",
                oneOf = {Integer.class, String.class},
                example = "auto")
        @Nullable
        Object shards,

        @Schema(description = "Visibility timeout of a received message: 1s to 12h, by default 30s", example = "30s")
        @Nullable
        String visibility,

        @Schema(description = "Failures after which a message is dead-lettered: 1 to 10,000, by default 5") @Nullable
        Integer failuresMax,

        @Schema(description = "Deliveries after which a message is dead-lettered: 1 to 10,000, by default 100")
        @Nullable
        Integer attemptsMax,

        @Schema(description = "Delay after a failure, doubled with each further one: by default 1s") @Nullable
        String backoff,

        @Schema(description = "Maximum delay after a failure: up to 24h, by default 5m, or `backoff` if that is longer")
        @Nullable
        String backoffMax,

        @Schema(description = "Time to live, starting when a message becomes available; 0s, the default, for no expiry")
        @Nullable
        String ttl,

        @Schema(description = "What happens to an expired message: drop, the default, or bury") @Nullable
        String onExpiry,

        @Schema(description = "How long a deduplication id is remembered: 0s to 24h, by default 10m") @Nullable
        String deduplication,

        @Schema(description = "Maximum number of messages in the queue, dead ones included: by default 10,000,000")
        @Nullable
        Long messagesMax,

        @Schema(description = "Maximum payload bytes in the queue: by default 64 GiB") @Nullable
        Long bytesMax,

        @Schema(description = "Maximum number of messages in flight: by default 20,000") @Nullable
        Integer inFlightMax,

        @Schema(
                description =
                        "What happens to a group after one of its messages fails: block, the default, skip or bury-group")
        @Nullable
        String onFailure,

        @Schema(description = "How long a dead message is kept; 0s, the default, for no limit") @Nullable
        String keepDead,

        @Schema(
                description =
                        "How long a deduplication id is retained. `window` (default): for the `deduplication` period."
                                + " `pending`: until its message is acknowledged, cancelled, purged, expired or dead-lettered")
        @Nullable
        String deduplicationMode,

        @Schema(description = "The topic whose messages the queue gets. Requires one shard, and cannot change")
        @Nullable
        String topic,

        @Schema(
                description =
                        "0 to 128 patterns for the subject, in which * is one word and # any number; by default #")
        @Nullable
        List<String> match,

        @Schema(
                description =
                        "What a subscription does with a publication that it cannot accept: `reject` or `skip`. Temporary queues default to `skip`, others to `reject`")
        @Nullable
        String whenFull,

        @Schema(description = "Makes the queue temporary: it is deleted when this session ends. It cannot change")
        @Nullable
        String session,

        @Schema(
                description =
                        "Maximum number of messages in flight per group. Makes groups unordered, and cannot be added or removed later")
        @Nullable
        Integer groupConcurrency,

        @Schema(description = "Limits the deliveries of the queue. Requires one shard") @Nullable
        RateRequest rate,

        @Schema(description = "Limits the deliveries of each group") @Nullable
        RateRequest groupRate,

        @Schema(description = "Maximum number of messages in each group, dead ones included; by default no limit")
        @Nullable
        Long groupMessagesMax) {

    private static final String AUTO = "auto";

    /** @param shardsOtherwise number of shards if the request has none */
    QueueSettings parse(int groups, int shardsOtherwise) {
        var other = QueueSettings.DEFAULT;
        int parts = shards(groups, shardsOtherwise);
        var mode = RequestInput.choice("deduplicationMode", deduplicationMode, other.deduplicationMode());
        long backoffMillis = Durations.millis("backoff", backoff, other.backoffMillis());
        var settings = RequestInput.valid(() -> new QueueSettings(
                parts,
                Durations.millis("visibility", visibility, other.visibilityMillis()),
                or(failuresMax, other.failuresMax()),
                or(attemptsMax, other.attemptsMax()),
                backoffMillis,
                Durations.millis("backoffMax", backoffMax, defaultBackoffMax(backoffMillis)),
                Durations.millis("ttl", ttl, other.ttlMillis()),
                RequestInput.choice("onExpiry", onExpiry, other.expiry()),
                window(mode),
                messagesMax == null ? other.messagesMax() : messagesMax,
                bytesMax == null ? other.bytesMax() : bytesMax,
                or(inFlightMax, other.inFlightMax()),
                RequestInput.choice(
                        "onFailure",
                        onFailure,
                        groupConcurrency == null ? other.onFailure() : QueueSettings.OnFailure.SKIP),
                Durations.millis("keepDead", keepDead, other.deadMillis()),
                mode,
                subscription(),
                session == null ? null : RequestInput.session(session),
                concurrency(),
                rate == null ? null : rate.parse("rate"),
                groupRate == null ? null : groupRate.parse("groupRate"),
                groupLimit()));
        checkDivisible("inFlightMax", settings.inFlightMax(), parts);
        checkDivisible("messagesMax", settings.messagesMax(), parts);
        return settings;
    }

    private static long defaultBackoffMax(long backoffMillis) {
        return Math.max(backoffMillis, QueueSettings.DEFAULT.backoffMillisMax());
    }

    /** The fields of complete, canonical settings that {@link #parse} would derive from the others. */
    Set<String> derived() {
        var fields = new HashSet<String>();
        long backoffMillis = Durations.millis("backoff", backoff, 0);
        if (Durations.millis("backoffMax", backoffMax, 0) == defaultBackoffMax(backoffMillis)) {
            fields.add("backoffMax");
        }
        if (RequestInput.word(QueueSettings.DeduplicationMode.PENDING).equals(deduplicationMode)) {
            fields.add("deduplication");
        }
        if (groupConcurrency != null) {
            fields.add("onFailure");
        }
        return fields;
    }

    private @Nullable Subscription subscription() {
        if (topic == null) {
            // Generated clients send an empty list for one that was not set.
            if ((match != null && !match.isEmpty()) || whenFull != null) {
                throw ProblemException.badRequest(
                        "\"match\" and \"whenFull\" apply to a subscription; add \"topic\", or omit them");
            }
            return null;
        }
        return new Subscription(
                RequestInput.name(TopicName::new, topic),
                match == null
                        ? Subscription.MATCH_ALL
                        : RequestInput.elements("match", match).stream()
                                .map(RequestInput::normal)
                                .toList(),
                RequestInput.choice(
                        "whenFull",
                        whenFull,
                        session == null ? Subscription.WhenFull.REJECT : Subscription.WhenFull.SKIP));
    }

    private int concurrency() {
        if (groupConcurrency == null) {
            return 0;
        }
        Bounds.check("groupConcurrency", groupConcurrency, 1, QueueLimits.IN_FLIGHT_MAX);
        return groupConcurrency;
    }

    private long groupLimit() {
        if (groupMessagesMax == null) {
            return 0;
        }
        Bounds.check("groupMessagesMax", groupMessagesMax, 1, QueueLimits.MESSAGES_MAX);
        return groupMessagesMax;
    }

    private long window(QueueSettings.DeduplicationMode mode) {
        if (mode == QueueSettings.DeduplicationMode.WINDOW) {
            return Durations.millis("deduplication", deduplication, QueueSettings.DEFAULT.deduplicationMillis());
        }
        if (Durations.millis("deduplication", deduplication, 0) != 0) {
            throw ProblemException.badRequest(
                    "\"deduplication\" sets a time window, which \"deduplicationMode\" pending does not"
                            + " use; omit one of them, or in a patch, set it to null");
        }
        return 0;
    }

    private static void checkDivisible(String field, long limit, int shards) {
        if (limit < shards) {
            throw ProblemException.badRequest(
                    "\"" + field + "\" is divided among the " + shards + " shards, so it must be at least " + shards
                            + ", not " + limit + "; raise it, or create a queue with fewer shards");
        }
    }

    private int shards(int groups, int otherwise) {
        return switch (shards) {
            case null -> otherwise;
            case Number number -> RequestInput.integer("shards", number.toString());
            case String text when text.equals(AUTO) -> groups;
            default ->
                throw ProblemException.badRequest(
                        "\"shards\" must be a whole number between 1 and " + QueueLimits.SHARDS_MAX + ", or \"auto\"");
        };
    }

    private static int or(@Nullable Integer number, int otherwise) {
        return number == null ? otherwise : number;
    }
}
