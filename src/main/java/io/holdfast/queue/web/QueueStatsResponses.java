package io.holdfast.queue.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.queue.QueueQueryResult.Counts;
import io.holdfast.queue.QueueQueryResult.Flow;
import io.holdfast.queue.QueueQueryResult.RedriveView;
import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.service.ConsumerSurvey;
import io.holdfast.queue.service.MessageId;
import io.holdfast.queue.service.QueuePurge;
import io.holdfast.queue.service.ShardFigures;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The JSON responses about the statistics, groups, purges, pauses and redrives of a queue. */
final class QueueStatsResponses {

    static final String OLDEST_BLOCKED = "The longest wait in a blocked, throttled or paused message group";
    static final String USED_PERCENT = "Usage of `messagesMax` or `bytesMax` in the fullest shard; 100 if `full`";
    static final String FULL = "Whether a shard rejects messages for lack of room";
    static final String FULL_GROUPS = "Message groups that reject messages because of `groupMessagesMax`";
    static final String SKIPPING = "Active schedules that have skipped their last two occurrences";

    private QueueStatsResponses() {}

    /** The statistics of a shard, with its data group and leader. */
    record ShardStatus(int number, String group, @Nullable String leader, ShardFigures figures) {

        ShardView view() {
            return figures.view();
        }
    }

    /** The counters of a queue since it was created. */
    @Schema(name = "QueueCounts")
    record CountsView(
            long sent,
            long duplicates,
            long refused,
            long delivered,
            long redelivered,
            long acked,
            long failed,
            long released,

            @Schema(description = "Messages that were not settled within their visibility timeout")
            long lapsed,

            long expired,

            @Schema(description = "Messages that became dead letters")
            long buried,

            long redriven,
            long cancelled,
            long purged,

            @Schema(description = "Dead letters that were deleted after `keepDead`")
            long deadExpired,

            @Schema(description = "Publications that the subscription missed because it was full or paused")
            long skipped) {

        static CountsView of(List<Counts> all) {
            return new CountsView(
                    sum(all, Counts::sent),
                    sum(all, Counts::duplicates),
                    sum(all, Counts::refused),
                    sum(all, Counts::delivered),
                    sum(all, Counts::redelivered),
                    sum(all, Counts::acked),
                    sum(all, Counts::failed),
                    sum(all, Counts::released),
                    sum(all, Counts::lapsed),
                    sum(all, Counts::expired),
                    sum(all, Counts::buried),
                    sum(all, Counts::redriven),
                    sum(all, Counts::cancelled),
                    sum(all, Counts::purged),
                    sum(all, Counts::deadExpired),
                    sum(all, Counts::skipped));
        }

        private static long sum(List<Counts> all, ToLongFunction<Counts> count) {
            return all.stream().mapToLong(count).sum();
        }
    }

    /** The statistics of one shard. */
    @Schema(name = "ShardStats")
    record ShardStatsView(
            int shard,

            @Schema(description = "The data group of the shard")
            String group,

            @Schema(description = "The node that leads it; null while there is no leader")
            @JsonInclude(JsonInclude.Include.ALWAYS)
            @Nullable
            String leader,

            long ready,
            long inFlight,
            long delayed,
            long dead,
            long bytes,
            long oldestReadyMillis) {

        static ShardStatsView of(ShardStatus seen) {
            var view = seen.view();
            return new ShardStatsView(
                    seen.number(),
                    seen.group(),
                    seen.leader(),
                    view.ready(),
                    view.inFlight(),
                    view.delayed(),
                    view.dead(),
                    view.bytes(),
                    view.oldestReadyMillis());
        }
    }

    /** The statistics of a queue. */
    @Schema(name = "QueueStats")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record StatsView(
            String queue,

            @Schema(
                    description =
                            "Messages that can be received, or are queued behind a receivable message of their group")
            long ready,

            long inFlight,
            long delayed,
            long dead,

            @Schema(description = "Size of all payloads") long bytes,

            @Schema(description = "How long the oldest receivable message has waited")
            long oldestReadyMillis,

            @Schema(description = "Age of the oldest delivery that is not settled")
            long oldestInFlightMillis,

            @Schema(description = OLDEST_BLOCKED) long oldestBlockedMillis,
            @Schema(description = USED_PERCENT) long usedPercent,
            @Schema(description = FULL) boolean full,
            long pausedGroups,
            @Schema(description = FULL_GROUPS) long fullGroups,
            long schedules,
            @Schema(description = SKIPPING) long skippingSchedules,

            @Schema(description = "Message groups that have messages")
            long groups,

            @Schema(description = "Message groups from which no message can be received now")
            long blockedGroups,

            @Schema(description = "Message groups that wait only for their rate")
            long throttledGroups,

            @Schema(
                    description =
                            "Messages in flight or receivable, ignoring rate limits; absent while a shard is unavailable")
            @Nullable
            Long runnable,

            @Schema(description = "Ids in the deduplication window")
            long deduplicationIds,

            @Schema(description = "Why no shard delivers: paused, in-flight-limit or rate") @Nullable
            String waitReason,

            boolean sendingPaused,
            boolean receivingPaused,

            @Schema(description = "Time until the pause ends; 0 if the queue is paused indefinitely or not paused")
            long pauseRemainingMillis,

            @Schema(description = "The `task` of the running redrive; absent if there is none") @Nullable
            String redriveTask,

            @Schema(description = "Receives that are waiting on any node")
            long waiters,

            @Schema(description = "Nodes that are not included in `waiters`")
            List<String> missingNodes,

            CountsView counts,
            List<ShardStatsView> shards,

            @Schema(description = "Shards that could not be reached, and are not in the sums")
            List<Integer> unavailable) {

        static StatsView of(
                String queue, List<ShardStatus> seen, ConsumerSurvey.WaiterCount waiters, List<Integer> unavailable) {
            var all = seen.stream().map(ShardStatus::view).toList();
            var flows =
                    all.stream().map(ShardView::flow).filter(Objects::nonNull).toList();
            boolean isComplete = unavailable.isEmpty() && flows.size() == all.size();
            boolean isClosed = isComplete && flows.stream().allMatch(flow -> flow.waiting() != null);
            return new StatsView(
                    queue,
                    sum(all, ShardView::ready),
                    sum(all, ShardView::inFlight),
                    sum(all, ShardView::delayed),
                    sum(all, ShardView::dead),
                    sum(all, ShardView::bytes),
                    most(all, ShardView::oldestReadyMillis),
                    most(all, ShardView::oldestInFlightMillis),
                    most(seen, shard -> shard.figures().oldestBlockedMillis()),
                    most(seen, shard -> shard.figures().usedPercent()),
                    seen.stream().anyMatch(shard -> shard.figures().isFull()),
                    sum(all, ShardView::pausedGroups),
                    sum(all, ShardView::fullGroups),
                    sum(all, ShardView::schedules),
                    sum(all, ShardView::skippingSchedules),
                    sum(all, ShardView::groups),
                    sum(all, ShardView::blockedGroups),
                    flows.stream().mapToLong(Flow::throttledGroups).sum(),
                    isComplete ? flows.stream().mapToLong(Flow::runnable).sum() : null,
                    flows.stream().mapToLong(Flow::deduplicationIds).sum(),
                    isClosed ? WaitFields.reason(flows.getFirst().waiting()) : null,
                    any(all, ShardView::sendingPaused),
                    any(all, ShardView::receivingPaused),
                    most(all, ShardView::pauseEndsMillis),
                    all.stream()
                            .map(ShardView::redrive)
                            .filter(Objects::nonNull)
                            .map(RedriveView::task)
                            .findFirst()
                            .orElse(null),
                    waiters.count(),
                    waiters.missingNodes(),
                    CountsView.of(all.stream().map(ShardView::counts).toList()),
                    seen.stream().map(ShardStatsView::of).toList(),
                    unavailable);
        }
    }

    static long sum(List<ShardView> all, ToLongFunction<ShardView> part) {
        return all.stream().mapToLong(part).sum();
    }

    static <T> long most(List<T> all, ToLongFunction<T> part) {
        return all.stream().mapToLong(part).max().orElse(0);
    }

    private static boolean any(List<ShardView> all, Predicate<ShardView> what) {
        return all.stream().anyMatch(what);
    }

    /** A message group. */
    @Schema(name = "QueueGroup")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record GroupView(
            String group,
            long ready,
            long inFlight,
            long delayed,

            @Schema(description = "Whether delivery from the group is currently blocked")
            boolean blocked,

            int shard,

            @Schema(description = WaitFields.REASON) @Nullable
            String waitReason,

            @Schema(description = WaitFields.MILLIS) @Nullable
            Long waitMillis,

            long dead,

            @Schema(description = "How long the group's next ready message has waited")
            long oldestMillis,

            boolean sendingPaused,
            boolean receivingPaused,

            @Schema(description = "Whether the group rejects messages because of `groupMessagesMax`")
            boolean full) {}

    /** A page of message groups. */
    @Schema(name = "QueueGroupPage")
    record GroupPageView(
            List<GroupView> groups,

            @Schema(description = "Cursor for the next page; null on the last page")
            @JsonInclude(JsonInclude.Include.ALWAYS)
            @Nullable
            String cursor) {}

    /** The result of a purge. */
    @Schema(name = "Purged")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record PurgedView(
            String queue,

            @Schema(description = "Number of deleted messages")
            long purged,

            @Schema(description = "Whether the time limit was reached; continue with `upTo` and a new idempotency key")
            boolean more,

            @Schema(
                    description = "If `more` is true, the position to resume at in each unfinished shard",
                    example = "[\"0-1f40400\"]")
            @Nullable
            List<String> upTo) {

        static PurgedView of(String queue, QueuePurge.Sum sum) {
            boolean more = !sum.upTo().isEmpty();
            return new PurgedView(
                    queue,
                    sum.messages(),
                    more,
                    more ? sum.upTo().stream().map(MessageId::toString).toList() : null);
        }
    }

    /** Whether sending and receiving are paused. */
    @Schema(name = "QueuePause")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record PauseView(String queue, @Nullable String group, boolean sendingPaused, boolean receivingPaused) {}

    /** A redrive and its progress. */
    @Schema(name = "Redrive")
    record RedriveStatusView(
            String task,

            @Schema(description = "Dead letters when the redrive started; without `task`, only unfinished shards count")
            long total,

            @Schema(description = "Dead letters checked so far")
            long seen,

            @Schema(description = "Messages returned to the queue so far")
            long redriven,

            @Schema(description = "RUNNING, CANCELLED or COMPLETED")
            String state) {

        static RedriveStatusView of(String task, List<RedriveView> all, String state) {
            return new RedriveStatusView(
                    task,
                    all.stream().mapToLong(RedriveView::total).sum(),
                    all.stream().mapToLong(RedriveView::seen).sum(),
                    all.stream().mapToLong(RedriveView::redriven).sum(),
                    state);
        }
    }

    /** A redrive that has started. */
    @Schema(name = "RedriveStarted")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record RedriveStartedView(
            String queue,
            String task,
            String state,

            @Schema(description = "With `ids`, the number of messages that were redriven") @Nullable
            Integer redriven,

            @Schema(description = "With `ids`, the other messages") @Nullable
            List<SkippedView> skipped) {}

    /** A message that was not redriven. */
    @Schema(name = "RedriveSkipped")
    record SkippedView(
            String id,

            @Schema(description = "message-unknown, message-not-dead or deduplication-id-held")
            String code) {}
}
