package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.queue.QueueResult.Publication;
import io.holdfast.queue.service.MessageId;
import io.holdfast.queue.service.TopicPublisher.PublishResult;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The JSON responses about publications. */
final class TopicResponses {

    private TopicResponses() {}

    /** A topic with at least one subscription. */
    @Schema(name = "Topic")
    record TopicView(
            String topic,

            @Schema(description = "Queues that subscribe to it, including temporary ones")
            int subscriptions,

            @Schema(description = "Subscriptions that end with a session")
            int temporary) {}

    /** A page of topics. */
    @Schema(name = "TopicPage")
    record TopicPageView(
            List<TopicView> topics,

            @Schema(description = "Cursor for the next page; null on the last page")
            @JsonInclude(JsonInclude.Include.ALWAYS)
            @Nullable
            String cursor) {}

    /** An accepted publication. */
    @Schema(name = "Publication")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record PublicationView(
            @Schema(
                    description =
                            "The id of the new copies, or else of an earlier one; absent if no queue has the message")
            @Nullable
            String id,

            @Schema(description = "Queues that got a copy") int queues,

            @Schema(description = "Queues that already had its deduplication id")
            int duplicates,

            @Schema(description = "Queues with `whenFull: skip` that missed it")
            int skipped) {

        static PublicationView of(Publication publication) {
            long number = publication.acceptance().message();
            return new PublicationView(
                    number == 0 ? null : new MessageId(0, number).toString(),
                    publication.queues(),
                    publication.duplicates(),
                    publication.skipped());
        }

        int status() {
            return queues > 0 ? 201 : 200;
        }
    }

    /** The result of one message of a batch. */
    @Schema(name = "BatchPublication")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record PublishItemView(
            @Schema(description = "The status that the message would have if published individually")
            int status,

            @Nullable String id,
            @Nullable Integer queues,
            @Nullable Integer duplicates,
            @Nullable Integer skipped,

            @Schema(description = "Code of the problem if it was rejected") @Nullable
            String code,

            @Nullable String detail,

            @Schema(description = "The queue that rejected it") @Nullable
            String queue) {

        static PublishItemView of(PublishResult result) {
            var problem = result.problem();
            if (problem != null) {
                var queue = Objects.toString(result.publication().refusedBy(), null);
                var type = problem.type();
                return new PublishItemView(type.status(), null, null, null, null, type.code(), problem.detail(), queue);
            }
            var view = PublicationView.of(result.publication());
            return new PublishItemView(
                    view.status(), view.id(), view.queues(), view.duplicates(), view.skipped(), null, null, null);
        }
    }

    /** The result of a batch. */
    @Schema(name = "PublicationBatch")
    record PublishBatchView(
            @Schema(description = "In the order of the request")
            List<PublishItemView> messages,

            int accepted,
            int refused) {

        static PublishBatchView of(List<PublishResult> results) {
            int refused = (int)
                    results.stream().filter(result -> result.problem() != null).count();
            return new PublishBatchView(
                    results.stream().map(PublishItemView::of).toList(), results.size() - refused, refused);
        }
    }
}
