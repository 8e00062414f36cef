package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.SessionId;
import io.holdfast.core.Since;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a queue. Limits of the whole queue are divided evenly among its shards.
 *
 * @param shards number of shards; a queue of one shard is strictly ordered
 * @param visibilityMillis default visibility timeout: for how long a received message is hidden from other consumers
 * @param failuresMax a message becomes a dead letter after this many failures
 * @param attemptsMax a message becomes a dead letter when it returns to the queue after this many deliveries, whether
 *     it failed or was released
 * @param backoffMillis delay after the first failure, doubled with each further one; 0 for none
 * @param backoffMillisMax upper bound of the delay after a failure
 * @param ttlMillis time to live of a message, counted from when it can first be received; a message in flight does not
 *     expire; 0 for no expiry
 * @param expiry what happens to an expired message
 * @param deduplicationMillis deduplication window: for how long a deduplication id is remembered; 0 for no
 *     deduplication
 * @param messagesMax the maximum number of messages in the queue, dead ones included
 * @param bytesMax the maximum number of payload bytes in the queue, dead messages included
 * @param inFlightMax the maximum number of messages that are received and not yet settled
 * @param onFailure what happens to a message group after one of its messages failed
 * @param deadMillis how long a dead message is kept; 0 for no limit
 * @param deduplicationMode whether an id is taken for the window, or while its message is pending
 * @param subscription null unless the queue gets the messages of a topic
 * @param session the session with which a temporary queue ends; null for a permanent queue
 * @param groupConcurrency the maximum number of messages in flight per group, which makes groups unordered; 0 for ordered
 *     groups
 * @param rate the limit on deliveries of the queue; null for none
 * @param groupRate the limit on deliveries of each group; null for none
 * @param groupMessagesMax the maximum number of messages in each group, dead ones included; 0 for no limit
 */
public record QueueSettings(
        int shards,
        long visibilityMillis,
        int failuresMax,
        int attemptsMax,
        long backoffMillis,
        long backoffMillisMax,
        long ttlMillis,
        Expiry expiry,
        long deduplicationMillis,
        long messagesMax,
        long bytesMax,
        int inFlightMax,
        OnFailure onFailure,
        long deadMillis,
        @Since(FeatureBound.REVISED_RULES) DeduplicationMode deduplicationMode,
        @Since(FeatureBound.TOPICS) @Nullable Subscription subscription,
        @Since(FeatureBound.TOPICS) @Nullable SessionId session,
        @Since(FeatureBound.TOPICS) int groupConcurrency,
        @Since(FeatureBound.TOPICS) @Nullable DeliveryRate rate,
        @Since(FeatureBound.TOPICS) @Nullable DeliveryRate groupRate,
        @Since(FeatureBound.ISOLATION) long groupMessagesMax) {

    /** Explains why a queue with ordered groups rejects a message that has a group and a priority. */
    public static final String ORDERED_GROUPS = "a message in a group cannot have a priority, because the groups of"
            + " the queue are ordered; omit one of them, or use a queue with \"groupConcurrency\"";

    /** How long a deduplication id stays in use. */
    public enum DeduplicationMode {
        /** For {@code deduplicationMillis} after the send, whatever becomes of the message. */
        WINDOW,
        /** While the message is ready, delayed or in flight. */
        PENDING
    }

    /** What happens to a message that was not received within its time to live. */
    public enum Expiry {
        DROP,
        BURY
    }

    /** What happens to the rest of a message group while a failed message waits for its next attempt. */
    public enum OnFailure {
        /**
         * The group waits, so that order is kept. A delayed message always blocks the later messages of its group,
         * whether it failed, was sent with a delay, or was rescheduled.
         */
        BLOCK,
        /**
         * The group continues. When its delay ends, the failed message is delivered before the remaining ones that were
         * sent after it.
         */
        SKIP,
        /**
         * The message becomes a dead letter at its first failure, together with all later messages of its group, in
         * flight or not. Delayed messages block the group as with {@link #BLOCK}.
         */
        BURY_GROUP
    }

    /** The default queue settings, with one shard. */
    public static final QueueSettings DEFAULT = new QueueSettings(
            1,
            30_000,
            5,
            100,
            1_000,
            300_000,
            0,
            Expiry.DROP,
            600_000,
            10_000_000,
            64L << 30,
            20_000,
            OnFailure.BLOCK,
            0,
            DeduplicationMode.WINDOW);

    /** The settings of a permanent queue with ordered groups, and without a topic or rates. */
    public QueueSettings(
            int shards,
            long visibilityMillis,
            int failuresMax,
            int attemptsMax,
            long backoffMillis,
            long backoffMillisMax,
            long ttlMillis,
            Expiry expiry,
            long deduplicationMillis,
            long messagesMax,
            long bytesMax,
            int inFlightMax,
            OnFailure onFailure,
            long deadMillis,
            DeduplicationMode deduplicationMode) {
        this(
                shards,
                visibilityMillis,
                failuresMax,
                attemptsMax,
                backoffMillis,
                backoffMillisMax,
                ttlMillis,
                expiry,
                deduplicationMillis,
                messagesMax,
                bytesMax,
                inFlightMax,
                onFailure,
                deadMillis,
                deduplicationMode,
                null,
                null,
                0,
                null,
                null,
                0);
    }

    public QueueSettings {
        Bounds.check("shards", shards, 1, QueueLimits.SHARDS_MAX);
        Bounds.checkMillis(
                "visibility", visibilityMillis, QueueLimits.VISIBILITY_MILLIS_MIN, QueueLimits.VISIBILITY_MILLIS_MAX);
        Bounds.check("failuresMax", failuresMax, 1, QueueLimits.FAILURES_MAX);
        Bounds.check("attemptsMax", attemptsMax, 1, QueueLimits.ATTEMPTS_MAX);
        Bounds.checkMillis("backoff", backoffMillis, 0, QueueLimits.BACKOFF_MILLIS_MAX);
        Bounds.checkMillis("backoffMax", backoffMillisMax, backoffMillis, QueueLimits.BACKOFF_MILLIS_MAX);
        Bounds.checkMillis("ttl", ttlMillis, 0, QueueLimits.TTL_MILLIS_MAX);
        Bounds.checkMillis("deduplication", deduplicationMillis, 0, QueueLimits.DEDUPLICATION_MILLIS_MAX);
        Bounds.check("messagesMax", messagesMax, 1, QueueLimits.MESSAGES_MAX);
        Bounds.check("bytesMax", bytesMax, 1, QueueLimits.BYTES_MAX);
        Bounds.check("inFlightMax", inFlightMax, 1, QueueLimits.IN_FLIGHT_MAX);
        Bounds.checkMillis("keepDead", deadMillis, 0, QueueLimits.TTL_MILLIS_MAX);
        Bounds.check("groupConcurrency", groupConcurrency, 0, QueueLimits.IN_FLIGHT_MAX);
        Bounds.check("groupMessagesMax", groupMessagesMax, 0, QueueLimits.MESSAGES_MAX);
        if (shards > 1 && (subscription != null || rate != null)) {
            throw new IllegalArgumentException(
                    "\"" + (rate != null ? "rate" : "topic") + "\" requires a queue with one shard, not " + shards);
        }
        if (groupConcurrency > 0 && onFailure != OnFailure.SKIP) {
            throw new IllegalArgumentException(
                    "\"groupConcurrency\" makes groups unordered, so \"onFailure\" must be skip; omit one of them");
        }
    }

    public @Nullable TopicName topic() {
        return subscription == null ? null : subscription.topic();
    }

    public boolean skipsWhenFull() {
        return subscription != null && subscription.skips();
    }

    public boolean hasOrderedGroups() {
        return groupConcurrency == 0;
    }

    /**
     * Returns the message.
     *
     * @throws IllegalArgumentException if its priority contradicts the order of its group
     */
    public NewMessage checkPriority(NewMessage message) {
        if (message.hasPriorityInGroup() && hasOrderedGroups()) {
            throw new IllegalArgumentException(ORDERED_GROUPS);
        }
        return message;
    }

    /** The time to live for a message that should not expire: the maximum if 0 would select the queue's default. */
    public long longestTtlMillis() {
        return ttlMillis == 0 ? 0 : QueueLimits.TTL_MILLIS_MAX;
    }

    /** A shard's part of a limit of the whole queue. The parts add up to the limit, but each is at least 1. */
    public long share(long limit, int shard) {
        return Math.max(1, limit / shards + (shard < limit % shards ? 1 : 0));
    }
}
