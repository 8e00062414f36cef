package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.Text;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's decision about one received message.
 *
 * @param message the message number; like {@code lease} and {@code nonce}, it is copied from the {@link MessageLease}
 */
public record Settlement(
        long message,
        long lease,
        long nonce,
        Verdict verdict,
        long millis,
        @Nullable String reason) {

    /** The value of {@link #millis} that selects the queue's default delay. */
    public static final long BY_QUEUE = -1;

    /** The decision. */
    public enum Verdict {
        /** Acknowledge: the message is processed and is deleted. */
        ACK,
        /** Processing failed. The message returns after {@code millis}, or after the queue's back-off. */
        FAIL,
        /** Return the message to the queue without a failure, after {@code millis} or at once. */
        RELEASE,
        /** The message did not reach the consumer. It returns at once, and the attempt does not count. */
        UNSEEN,
        /** Extend the visibility timeout to {@code millis} from now, unless it is longer already. */
        EXTEND,
        /** Make the message a dead letter, with the given reason. */
        BURY
    }

    public Settlement {
        if (verdict == Verdict.EXTEND) {
            Bounds.checkMillis(
                    "visibility", millis, QueueLimits.VISIBILITY_MILLIS_MIN, QueueLimits.VISIBILITY_MILLIS_MAX);
        } else {
            Bounds.checkMillis("delay", millis, BY_QUEUE, QueueLimits.DELAY_MILLIS_MAX);
        }
        if (reason != null) {
            QueueLimits.checkLength("a reason", reason.length(), QueueLimits.REASON_LENGTH_MAX);
            Text.check("a reason", reason);
        }
    }
}
