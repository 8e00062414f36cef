package io.holdfast.queue;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Since;
import io.holdfast.core.StoredLevel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Results of {@link QueueQuery}. */
public sealed interface QueueQueryResult extends RemoteQueryResult {

    /**
     * The size and state of a shard, and its counters since it was created.
     *
     * @param exists false if the data group has no such shard; everything else is 0 then
     * @param oldestReadyMillis how long the oldest receivable message has waited; 0 if there is none
     * @param oldestInFlightMillis age of the oldest delivery that is not settled; 0 if there is none
     * @param blockedGroups groups of which no message can be received, because one is in flight or waits for its next
     *     attempt
     * @param pauseEndsMillis time until the pause ends; 0 if the queue is paused indefinitely or not paused
     * @param redrive the running redrive; null if there is none
     * @param lastRedrive the redrive that ended last; null if none has
     * @param flow null if the shard does not exist, or from a node of the latest release before it has upgraded the shard
     * @param full whether a limit of messages or bytes is reached, or the latest message still does not fit
     */
    record ShardView(
            boolean exists,
            long birth,
            long version,
            long ready,
            long inFlight,
            long delayed,
            long dead,
            long bytes,
            long groups,
            long blockedGroups,
            long oldestReadyMillis,
            long oldestInFlightMillis,
            boolean sendingPaused,
            boolean receivingPaused,
            long pauseEndsMillis,
            @Nullable RedriveView redrive,
            Counts counts,
            @Since(FeatureBound.REVISED_RULES) @Nullable EndedRedrive lastRedrive,
            @Since(FeatureBound.TOPICS) @Nullable Flow flow,
            @Since(FeatureBound.ISOLATION) boolean full,
            @Since(FeatureBound.ISOLATION) int pausedGroups,
            @Since(FeatureBound.SCHEDULE_RUNS) int fullGroups,
            @Since(FeatureBound.SCHEDULE_RUNS) int schedules,
            @Since(FeatureBound.SCHEDULE_RUNS) int skippingSchedules)
            implements QueueQueryResult {

        /** The view of a shard that the data group does not have. */
        public static final ShardView MISSING = new ShardView(
                false,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                false,
                false,
                0,
                null,
                Counts.ZERO,
                null,
                null,
                false,
                0,
                0,
                0,
                0);
    }

    /**
     * The effect of a shard's limits.
     *
     * @param runnable messages that are in flight, or could be if there were no rates
     * @param throttledGroups groups that wait only for their rate
     * @param waiting why the shard delivers nothing; null if it delivers
     */
    record Flow(
            long runnable,
            long throttledGroups,
            long deduplicationIds,
            @Nullable Waiting waiting) {}

    /** @param millis the time until the reason ends; 0 if that is unknown */
    record Waiting(WaitReason reason, long millis) {}

    /**
     * Counters of a shard. Every sent message was acked, expired, cancelled or purged, or is still in the shard.
     *
     * @param refused messages that were rejected, duplicates excluded
     * @param delivered deliveries, redeliveries included
     * @param released messages returned to the queue without a failure, whether or not the attempt counts
     * @param expired messages deleted because their time to live had expired; under the rules before feature level 4
     *     also the dead letters of {@code deadExpired}
     * @param deadExpired dead letters deleted because they had been kept for the queue's {@code keepDead}
     * @param buried how often a message became a dead letter, for any reason
     * @param skipped publications that the subscription missed because it was full or paused
     */
    record Counts(
            long sent,
            long duplicates,
            long refused,
            long delivered,
            long redelivered,
            long acked,
            long failed,
            long released,
            long lapsed,
            long expired,
            long buried,
            long redriven,
            long cancelled,
            long purged,
            @Since(FeatureBound.REVISED_RULES) long deadExpired,
            @Since(FeatureBound.TOPICS) long skipped) {

        public static final Counts ZERO = new Counts(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    /** @param total messages that were dead when the task began */
    record RedriveView(String task, long total, long seen, long redriven, int perSecond) {}

    /** @param cancelled whether it was cancelled before it had checked all dead letters */
    record EndedRedrive(RedriveView progress, boolean cancelled) {}

    /**
     * @param next {@code after} of the next page; 0 if this is the last. A page can be short or even empty without
     *     being the last, because a query scans a bounded number of messages
     */
    record Messages(List<MessageView> messages, long next) implements QueueQueryResult {
        public Messages {
            messages = List.copyOf(messages);
        }
    }

    /**
     * A message and its state.
     *
     * @param remainingMillis time until a delayed message can be received, or until a message in flight becomes visible
     *     again; 0 in other states
     * @param ttlRemainingMillis time until the message expires; 0 if it never does
     * @param consumer name of the consumer that has the message; empty if it gave none, or if the message is not in
     *     flight
     * @param reason why the message is dead; empty if it is not
     * @param failure reason of the last failure; empty if there is none
     * @param payload null if the query did not ask for payloads
     * @param waiting why a ready message cannot be received; null if it only waits for a consumer
     */
    record MessageView(
            long message,
            MessageState state,
            @Nullable String group,
            int priority,
            int attempts,
            int failures,
            long ageMillis,
            long remainingMillis,
            long ttlRemainingMillis,
            String consumer,
            String reason,
            String failure,
            long bytes,
            @Nullable Payload payload,
            @Since(FeatureBound.TOPICS) @Nullable Waiting waiting) {

        /** A ready message that was never delivered, and has no group, priority or TTL. */
        public static MessageView undelivered(
                long message, long ageMillis, long bytes, @Nullable Payload payload, @Nullable Waiting waiting) {
            return new MessageView(
                    message, MessageState.READY, null, 0, 0, 0, ageMillis, 0, 0, "", "", "", bytes, payload, waiting);
        }
    }

    /** @param next the cursor to pass as {@code after} for the next page; empty on the last page */
    record GroupViews(List<GroupView> groups, String next) implements QueueQueryResult {
        public GroupViews {
            groups = List.copyOf(groups);
        }

        public boolean more() {
            return !next.isEmpty();
        }
    }

    /**
     * @param blocked whether no message of the group can be received now
     * @param oldestMillis how long its first ready message has waited; the longest such time of all priorities
     */
    record GroupView(
            String group,
            long ready,
            long inFlight,
            long delayed,
            boolean blocked,
            @Since(FeatureBound.TOPICS) @Nullable Waiting waiting,
            @Since(FeatureBound.ISOLATION) long dead,
            @Since(FeatureBound.ISOLATION) long oldestMillis,
            @Since(FeatureBound.ISOLATION) boolean sendingPaused,
            @Since(FeatureBound.ISOLATION) boolean receivingPaused) {

        /** A group without messages, which can still be paused. */
        public static GroupView empty(String group, boolean sendingPaused, boolean receivingPaused) {
            return new GroupView(group, 0, 0, 0, true, null, 0, 0, sendingPaused, receivingPaused);
        }
    }

    /**
     * The age of the oldest ready message whose group cannot deliver, except behind a sender's delay.
     *
     * @param millis 0 if there is no such message
     * @param next the group after which the next page begins; empty if this is the last
     */
    record BlockedAge(long millis, String next) implements QueueQueryResult {}

    record HolderCounts(List<HolderCount> holders) implements QueueQueryResult {

        public HolderCounts {
            holders = List.copyOf(holders);
        }
    }

    /** @param consumer empty for the consumers that gave no name */
    record HolderCount(String consumer, int inFlight) {}

    /** The payloads of the messages of a {@link QueueResult.Delivered}, in its order. */
    record Payloads(List<Body> bodies) implements QueueQueryResult {
        public Payloads {
            bodies = List.copyOf(bodies);
        }
    }

    /** @param payload null if the message is no longer in flight under this lease */
    record Body(@Nullable Payload payload) {}

    /**
     * @param claimable how many receives of one message each could succeed now; 0 if receiving is paused
     * @param recheckMillis the time until a rate allows more; 0 if no rate holds back a message
     */
    record Availability(
            boolean exists,
            long claimable,
            @Since(FeatureBound.TOPICS) long recheckMillis) implements QueueQueryResult {}

    /** @param next first shard of the next page; null if this is the last */
    record ShardPage(List<ShardMark> shards, @Nullable Shard next) implements QueueQueryResult {
        public ShardPage {
            shards = List.copyOf(shards);
        }
    }

    /** A shard, and the version of the queue's settings that it has. */
    record ShardMark(
            Shard shard,
            long birth,
            long version,
            @Since(FeatureBound.REVISED_RULES) boolean revised,
            @Since(FeatureBound.RECLAMATION) boolean extended,
            @Since(FeatureBound.TOPICS) @Nullable TopicName topic,
            @Since(FeatureBound.TOPICS) boolean temporary,
            @Since(FeatureBound.ISOLATION) int storedLevel) {

        /** The feature level whose rules the shard follows. */
        public int level() {
            return StoredLevel.decode(revised, extended, storedLevel);
        }
    }
}
