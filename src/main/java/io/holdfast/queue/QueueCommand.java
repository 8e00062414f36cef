package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.ResourceCounter;
import io.holdfast.core.Since;
import io.holdfast.core.StoredLevel;
import io.holdfast.core.Text;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of a queue shard, replicated through the log of its data group. */
public sealed interface QueueCommand extends MessagingCommand {

    Shard shard();

    @Override
    default void countResources(ResourceCounter counter) {
        counter.count(ResourceCounter.Kind.QUEUE, shard().queue(), "");
    }

    /**
     * Creates the shard or updates its settings. A version that is not higher than the shard's changes nothing. A
     * higher {@code birth} replaces the shard by an empty one; a lower one changes nothing.
     *
     * @param birth the version at which the queue was created, which distinguishes it from an earlier queue of the
     *     same name
     * @param version version of the settings in the catalog
     * @param storedLevel with the two flags, the {@link StoredLevel} of {@link #level}
     * @param sequenceMin keeps the ids and fences of a recreated queue above those of its predecessors; otherwise 0
     */
    record Configure(
            Shard shard,
            long birth,
            long version,
            QueueSettings settings,
            @Since(FeatureBound.REVISED_RULES) boolean revised,
            @Since(FeatureBound.RECLAMATION) boolean extended,
            @Since(FeatureBound.ISOLATION) int storedLevel,
            @Since(FeatureBound.ISOLATION) long sequenceMin)
            implements QueueCommand {

        public Configure(Shard shard, long birth, long version, QueueSettings settings) {
            this(shard, birth, version, settings, FeatureBound.FIRST);
        }

        public Configure(Shard shard, long birth, long version, QueueSettings settings, int level) {
            this(
                    shard,
                    birth,
                    version,
                    settings,
                    level >= FeatureBound.REVISED_RULES,
                    level >= FeatureBound.RECLAMATION,
                    StoredLevel.encode(level),
                    0);
        }

        public Configure startingAt(long sequence) {
            return new Configure(shard, birth, version, settings, revised, extended, storedLevel, sequence);
        }

        /** The feature level whose rules the shard follows from now on, whatever the version. */
        public int level() {
            return StoredLevel.decode(revised, extended, storedLevel);
        }
    }

    /** Deletes the shard with all its messages, unless its birth is higher than this one. */
    record Drop(Shard shard, long birth) implements QueueCommand {}

    /**
     * Adds messages. Each is accepted or rejected individually.
     *
     * @param ordered whether the later messages of a group are rejected once the shard has had no room for one
     */
    record Send(
            Shard shard,
            List<NewMessage> messages,
            @Since(FeatureBound.ORDERED_BATCHES) boolean ordered) implements QueueCommand {

        public Send(Shard shard, List<NewMessage> messages) {
            this(shard, messages, false);
        }

        public Send {
            messages = List.copyOf(messages);
            Bounds.check("the number of messages", messages.size(), 1, QueueLimits.BATCH_MAX);
            long bytes = 0;
            for (var message : messages) {
                bytes += message.payload().bytes().length;
            }
            Bounds.check("the size of all messages", bytes, 0, QueueLimits.SEND_BYTES_MAX);
        }

        @Override
        public boolean needsRoom() {
            return true;
        }
    }

    /**
     * Receives messages, each under a lease.
     *
     * @param max at most this many
     * @param bytesMax limit on the sum of the payloads; the first message is delivered whatever its size
     * @param visibilityMillis visibility timeout; 0 for the queue's setting
     * @param consumer the name supplied by the consumer; empty for none
     * @param nonce random number in the receipts, which makes them unguessable
     * @param onePerGroup whether at most one message of each group is delivered
     * @param prefetches whether the leases expire without a failure, unless they are {@linkplain Settle#starts started}
     */
    record Receive(
            Shard shard,
            int max,
            int bytesMax,
            long visibilityMillis,
            String consumer,
            long nonce,
            @Since(FeatureBound.REVISED_RULES) boolean onePerGroup,
            @Since(FeatureBound.PREFETCH) boolean prefetches)
            implements QueueCommand {

        public Receive(Shard shard, int max, int bytesMax, long visibilityMillis, String consumer, long nonce) {
            this(shard, max, bytesMax, visibilityMillis, consumer, nonce, false, false);
        }

        public Receive {
            Bounds.check("max", max, 1, QueueLimits.BATCH_MAX);
            Bounds.check("bytesMax", bytesMax, 1, QueueLimits.SEND_BYTES_MAX);
            if (visibilityMillis != 0) {
                Bounds.checkMillis(
                        "visibility",
                        visibilityMillis,
                        QueueLimits.VISIBILITY_MILLIS_MIN,
                        QueueLimits.VISIBILITY_MILLIS_MAX);
            }
            checkConsumer(consumer);
        }

        /** @throws IllegalArgumentException if the text cannot be the name of a consumer */
        public static void checkConsumer(String consumer) {
            QueueLimits.checkLength("a consumer's name", consumer.length(), QueueLimits.CONSUMER_LENGTH_MAX);
            Text.check("a consumer's name", consumer);
        }
    }

    /**
     * Settles received messages: acknowledges, fails, releases, extends or dead-letters each one independently.
     *
     * @param starts whether the consumer starts to process the extended messages, which are then no longer prefetched
     */
    record Settle(
            Shard shard,
            List<Settlement> settlements,
            @Since(FeatureBound.PREFETCH) boolean starts) implements QueueCommand {

        public Settle(Shard shard, List<Settlement> settlements) {
            this(shard, settlements, false);
        }

        public Settle {
            settlements = List.copyOf(settlements);
            Bounds.check("the number of receipts", settlements.size(), 1, QueueLimits.BATCH_MAX);
        }
    }

    /** Settles messages and receives the next ones, in one log entry. */
    record SettleAndReceive(Settle settle, Receive receive) implements QueueCommand {

        public SettleAndReceive {
            if (!settle.shard().equals(receive.shard())) {
                throw new IllegalArgumentException("a combined settle and receive must address a single shard");
            }
        }

        @Override
        public Shard shard() {
            return receive.shard();
        }
    }

    /** Deletes a message that is not in flight. */
    record Cancel(Shard shard, long message) implements QueueCommand {}

    /**
     * Changes the delay or the priority of a message that is ready or delayed. The rest of its time to live counts from
     * when it can be received. A message of an ordered group keeps its place, and has no priority.
     *
     * @param delayMillis from now; negative leaves it as it is
     * @param priority negative leaves it as it is
     */
    record Reschedule(Shard shard, long message, long delayMillis, int priority) implements QueueCommand {

        public Reschedule {
            Bounds.checkMillis("delay", delayMillis, -1, QueueLimits.DELAY_MILLIS_MAX);
            Bounds.check("priority", priority, -1, QueueLimits.PRIORITY_MAX);
        }
    }

    /**
     * Deletes messages in these states, newest first, at most {@link QueueLimits#SWEEP_MAX} of them; the caller repeats
     * the command until nothing is left.
     *
     * @param states states to delete; naming {@code IN_FLIGHT} makes the receipts of those messages stale
     * @param ageMillisMin only messages sent at least this long ago
     * @param upTo only messages up to this number, so that a purge ends although messages are still being sent; 0 for
     *     all
     * @param group only messages of this group; null for all
     */
    record Purge(
            Shard shard,
            List<MessageState> states,
            long ageMillisMin,
            long upTo,
            @Since(FeatureBound.ISOLATION) @Nullable String group)
            implements QueueCommand {

        public Purge(Shard shard, List<MessageState> states, long ageMillisMin, long upTo) {
            this(shard, states, ageMillisMin, upTo, null);
        }

        public Purge {
            QueueLimits.checkGroup(group);
            states = List.copyOf(states);
            Bounds.checkMillis("olderThan", ageMillisMin, 0, Long.MAX_VALUE);
        }
    }

    /**
     * Pauses sending, receiving or both. Messages can still be settled.
     *
     * @param forMillis the pause ends after this time; 0 for a pause that lasts until it is changed
     * @param directions the directions to change; the other one keeps its state and its end
     * @param group the message group to pause; null for the shard, whose pause is independent of those of its groups
     */
    record Pause(
            Shard shard,
            boolean sending,
            boolean receiving,
            long forMillis,
            @Since(FeatureBound.RECLAMATION) Directions directions,
            @Since(FeatureBound.ISOLATION) @Nullable String group)
            implements QueueCommand {

        public enum Directions {
            BOTH,
            SENDING,
            RECEIVING
        }

        public Pause(Shard shard, boolean sending, boolean receiving, long forMillis) {
            this(shard, sending, receiving, forMillis, Directions.BOTH, null);
        }

        public Pause {
            QueueLimits.checkGroup(group);
            Bounds.checkMillis("for", forMillis, 0, QueueLimits.DELAY_MILLIS_MAX);
        }
    }

    /**
     * Starts a task that returns dead messages to the queue, in the order in which they were dead-lettered, at a
     * limited rate. The task runs until it has checked all messages that were dead when it began. Their attempts and
     * failures are reset to 0, and their time to live starts again. A shard has one such task at a time.
     *
     * @param task name of the task, chosen by the caller
     * @param group only messages of this group; null for all
     * @param reason only messages whose reason or last failure has this prefix; null for all
     * @param perSecond messages per second; 0 for no limit
     * @param sharedBy the number of shards that share this rate; 0 if it is the rate of this shard alone
     */
    record Redrive(
            Shard shard,
            String task,
            @Nullable String group,
            @Nullable String reason,
            int perSecond,
            @Since(FeatureBound.REVISED_RULES) int sharedBy)
            implements QueueCommand {

        public Redrive(Shard shard, String task, @Nullable String group, @Nullable String reason, int perSecond) {
            this(shard, task, group, reason, perSecond, 0);
        }

        public Redrive {
            Bounds.check("the length of a task's name", task.length(), 1, QueueLimits.CONSUMER_LENGTH_MAX);
            Text.check("a group", group);
            Text.check("a reason", reason);
            Bounds.check("perSecond", perSecond, 0, QueueLimits.REDRIVE_PER_SECOND_MAX);
            Bounds.check("sharedBy", sharedBy, 0, QueueLimits.SHARDS_MAX);
        }
    }

    /**
     * Redrives the given dead letters in one step, independently of a running {@link Redrive}.
     *
     * @param task the name of the redrive in its events
     */
    record RedriveMessages(Shard shard, String task, List<MessageNumber> messages)
            implements QueueCommand, FeatureBound {

        public RedriveMessages {
            messages = List.copyOf(messages);
            Bounds.check("the number of ids", messages.size(), 1, QueueLimits.BATCH_MAX);
        }

        @Override
        public int featureLevel() {
            return ISOLATION;
        }
    }

    record MessageNumber(long value) {}

    /** Stops a redrive task. Messages that it has returned stay in the queue. */
    record CancelRedrive(Shard shard, String task) implements QueueCommand {}
}
