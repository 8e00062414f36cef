package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.queue.DeliveryRate;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.web.QueueSummaries.SummaryView;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The JSON responses about queues and their settings. */
final class QueueResponses {

    private QueueResponses() {}

    /** A queue and its settings. */
    @Schema(name = "Queue")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record QueueView(
            String queue,

            @Schema(description = "Changes with the settings; also returned as the ETag")
            String version,

            @Schema(description = "The version at which the queue was created")
            String birth,

            int shards,
            long visibilityMillis,
            int failuresMax,
            int attemptsMax,
            long backoffMillis,
            long backoffMaxMillis,

            @Schema(description = "0 for no expiry") long ttlMillis,

            String onExpiry,
            long deduplicationMillis,
            String deduplicationMode,
            long messagesMax,
            long bytesMax,
            int inFlightMax,
            String onFailure,

            @Schema(description = "0 for no limit") long keepDeadMillis,

            @Schema(description = "The topic of a subscription") @Nullable
            String topic,

            @Nullable List<String> match,
            @Nullable String whenFull,

            @Schema(description = "The session of a temporary queue") @Nullable
            String session,

            @Schema(description = "Absent if groups are ordered") @Nullable
            Integer groupConcurrency,

            @Nullable RateView rate,
            @Nullable RateView groupRate,
            @Nullable Long groupMessagesMax,

            @Schema(
                    description = "Shards that could not be reached; they get the settings later, and a new shard"
                            + " accepts no messages until then")
            @Nullable
            List<Integer> pendingShards,

            @Schema(
                    description =
                            "Settings that keep a subscription from getting publications; absent if there are none")
            @Nullable
            List<String> warnings,

            @Schema(description = "Present only in lists requested with `stats`") @Nullable
            SummaryView stats) {

        static QueueView of(QueueDefinition queue, @Nullable List<Integer> pending) {
            return of(queue, pending, null);
        }

        static QueueView of(QueueDefinition queue, @Nullable List<Integer> pending, @Nullable SummaryView stats) {
            var settings = queue.settings();
            var subscription = settings.subscription();
            return new QueueView(
                    queue.queue().value(),
                    Long.toString(queue.version()),
                    Long.toString(queue.birth()),
                    settings.shards(),
                    settings.visibilityMillis(),
                    settings.failuresMax(),
                    settings.attemptsMax(),
                    settings.backoffMillis(),
                    settings.backoffMillisMax(),
                    settings.ttlMillis(),
                    RequestInput.word(settings.expiry()),
                    settings.deduplicationMillis(),
                    RequestInput.word(settings.deduplicationMode()),
                    settings.messagesMax(),
                    settings.bytesMax(),
                    settings.inFlightMax(),
                    RequestInput.word(settings.onFailure()),
                    settings.deadMillis(),
                    subscription == null ? null : subscription.topic().value(),
                    subscription == null ? null : subscription.match(),
                    subscription == null ? null : RequestInput.word(subscription.whenFull()),
                    Objects.toString(settings.session(), null),
                    settings.hasOrderedGroups() ? null : settings.groupConcurrency(),
                    RateView.of(settings.rate()),
                    RateView.of(settings.groupRate()),
                    settings.groupMessagesMax() == 0 ? null : settings.groupMessagesMax(),
                    pending,
                    SubscriptionWarnings.of(settings),
                    stats);
        }
    }

    /** A limit on deliveries. */
    @Schema(name = "Rate")
    record RateView(int count, long perMillis, int burst) {

        static @Nullable RateView of(@Nullable DeliveryRate rate) {
            return rate == null ? null : new RateView(rate.count(), rate.perMillis(), rate.burst());
        }
    }

    /** A deleted queue. */
    @Schema(name = "DeletedQueue")
    record DeletedView(String queue, String state) {}
}
