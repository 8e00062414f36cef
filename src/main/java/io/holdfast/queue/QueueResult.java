package io.holdfast.queue;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Result;
import io.holdfast.core.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Results of {@link QueueCommand}. */
public sealed interface QueueResult extends Result {

    /** The shard has these or newer settings. */
    record Configured(long birth, long version) implements QueueResult {}

    record Dropped() implements QueueResult {}

    /** One result for each message of the send, in the same order. */
    record Sent(List<Acceptance> messages) implements QueueResult {
        public Sent {
            messages = List.copyOf(messages);
        }

        @Override
        public int parts() {
            return messages.size();
        }

        @Override
        public boolean isTemporary() {
            return areTemporary(messages);
        }
    }

    /** One result for each message of a {@link PublishCommand}, in the same order. */
    record Published(List<Publication> messages) implements QueueResult {

        public Published {
            messages = List.copyOf(messages);
        }

        @Override
        public int parts() {
            return messages.size();
        }

        @Override
        public boolean isTemporary() {
            return areTemporary(messages.stream().map(Publication::acceptance).toList());
        }
    }

    /**
     * The result of publishing one message.
     *
     * @param acceptance has no message number if no queue has the message
     * @param queues the number of queues that got a copy
     * @param refusedBy the queue that rejected the message; null if it was accepted
     */
    record Publication(
            Acceptance acceptance,
            int queues,
            int duplicates,
            int skipped,
            @Nullable QueueName refusedBy) {}

    /** Whether no message was added, and one was rejected that may be accepted later. */
    private static boolean areTemporary(List<Acceptance> messages) {
        boolean temporary = false;
        for (var message : messages) {
            if (message.fate() == SendOutcome.SENT) {
                return false;
            }
            temporary |= message.fate().isTemporary();
        }
        return temporary;
    }

    /**
     * Leases of the received messages. The payloads are in the {@link QueueQueryResult.Payloads} attached to this
     * result.
     */
    record Delivered(List<MessageLease> leases) implements QueueResult {
        public Delivered {
            leases = List.copyOf(leases);
        }

        @Override
        public int parts() {
            return leases.size();
        }
    }

    /** One result for each settlement, in the same order. */
    record Settled(List<SettleOutcome> settlements) implements QueueResult {
        public Settled {
            settlements = List.copyOf(settlements);
        }

        @Override
        public int parts() {
            return settlements.size();
        }
    }

    record SettledAndReceived(List<SettleOutcome> settlements, List<MessageLease> leases) implements QueueResult {
        public SettledAndReceived {
            settlements = List.copyOf(settlements);
            leases = List.copyOf(leases);
        }

        @Override
        public int parts() {
            return settlements.size() + leases.size();
        }
    }

    record Cancelled() implements QueueResult {}

    record Rescheduled() implements QueueResult {}

    /** @param upTo {@code upTo} of the next purge command, which continues this one; 0 if nothing is left */
    record Purged(int messages, long upTo) implements QueueResult {}

    record Paused(boolean sending, boolean receiving) implements QueueResult {}

    record Redriving(String task) implements QueueResult {}

    /** One outcome for each message of a {@link QueueCommand.RedriveMessages}, in the same order. */
    record Redriven(List<RedriveOutcome> messages) implements QueueResult {

        public Redriven {
            messages = List.copyOf(messages);
        }

        @Override
        public int parts() {
            return messages.size();
        }
    }

    enum RedriveOutcome {
        REDRIVEN,
        UNKNOWN,
        NOT_DEAD,
        /** A pending message holds its deduplication id. */
        ID_HELD
    }

    record RedriveCancelled(int messages) implements QueueResult {}

    record Refused(Reason reason) implements QueueResult {

        @Override
        public boolean isTemporary() {
            return reason == Reason.PAUSED || reason == Reason.TOO_MANY_IN_FLIGHT || reason == Reason.PAUSED_GROUPS_MAX;
        }
    }

    /** A publication changed nothing, because the topic has no subscription. */
    record NoSubscription() implements QueueResult {}

    /** A publication changed nothing, because it would make this many copies of this total size. */
    record TooManyCopies(int copies, long bytes) implements QueueResult {}

    /** Why a command changed nothing. */
    enum Reason {
        /** The data group has no such shard: it was never configured, or was dropped. */
        NO_SHARD,
        NO_MESSAGE,
        /** A message in flight can only be settled, with its receipt. */
        IN_FLIGHT,
        /** A dead message can be redriven, not rescheduled. */
        DEAD,
        /** A message of an ordered group has no priority. */
        GROUPED,
        /** Receiving is paused. */
        PAUSED,
        /** The limit of messages in flight is reached. */
        TOO_MANY_IN_FLIGHT,
        /** Another redrive is running. */
        REDRIVE_BUSY,
        NO_REDRIVE,
        /** The limit of paused groups is reached. */
        PAUSED_GROUPS_MAX
    }

    /**
     * The result of one message of a send.
     *
     * @param message number of the message; for a duplicate, that of the earlier message; 0 if it was rejected
     * @param retryMillis the time until the rejection ends; 0 if that is unknown
     */
    record Acceptance(
            SendOutcome fate,
            long message,
            @Since(FeatureBound.RECLAMATION) long retryMillis) {

        public Acceptance(SendOutcome fate, long message) {
            this(fate, message, 0);
        }
    }

    enum SendOutcome {
        SENT,
        DUPLICATE,
        /** A different message was sent under the same deduplication id. */
        ID_REUSED,
        /** The limit of messages or bytes is reached. */
        QUEUE_FULL,
        /** The limit of remembered deduplication ids is reached. */
        IDS_EXHAUSTED,
        /** Sending is paused. */
        PAUSED,
        /** A publication was accepted, but no queue has it: none matched, or all skipped it. */
        NOT_COPIED,
        /** The limit of messages in the group is reached. */
        GROUP_FULL,
        /** Sending to the group is paused. */
        GROUP_PAUSED,
        /** The message has a priority, but its group is ordered. */
        GROUP_ORDERED;

        public boolean isAccepted() {
            return this == SENT || this == DUPLICATE || this == NOT_COPIED;
        }

        /** Whether the same message may be accepted later. */
        public boolean isTemporary() {
            return !isAccepted() && this != ID_REUSED && this != GROUP_ORDERED;
        }
    }

    /** The result of one settlement. */
    enum SettleOutcome {
        DONE,
        /** This receipt had already settled the message in the same way. */
        ALREADY,
        /** The receipt is not the message's current one, or the message no longer exists. */
        STALE
    }

    /** A schedule was defined or deleted. The result omits the definition, because it is stored for retries. */
    record ScheduleChanged(boolean created, ScheduleStatus status) implements QueueResult {}

    record SchedulesFired() implements QueueResult {}

    record ScheduleRefused(ScheduleRefusal reason) implements QueueResult {

        @Override
        public boolean isTemporary() {
            return reason == ScheduleRefusal.SCHEDULES_MAX || reason == ScheduleRefusal.QUOTA;
        }
    }

    /** Why a {@link ScheduleCommand} changed nothing. */
    enum ScheduleRefusal {
        NO_SHARD,
        NO_SCHEDULE,
        VERSION_DIFFERS,
        OVERLAP,
        SCHEDULES_MAX,
        QUOTA
    }
}
