package io.holdfast.queue.shard;

import io.holdfast.queue.MessageState;

/** The layout of the 15 flag bits of a message row, which its header in storage shares. */
final class MessageFlags {

    /** A {@link MessageState}. */
    static final int STATE = 3;

    static final int PRIORITY_SHIFT = 2;
    static final int PRIORITY = 15;
    /** The message is in the heap of its {@link ReadyList}, not in the linked list. Not stored. */
    static final int RETURNED = 1 << 6;
    /** The lease of the message expired, and it has not been delivered since. */
    static final int LAPSED = 1 << 7;
    /** The message has a {@link FailureNote} in storage. */
    static final int NOTED = 1 << 8;
    /** The last failure of the message was an expired lease. */
    static final int FAILED_BY_LAPSE = 1 << 9;

    static final int CAUSE_SHIFT = 10;
    /** A {@link DeadLetterReason}. */
    static final int CAUSE = 7;

    /** The message has {@link MessageExtras} in storage. */
    static final int EXTRAS = 1 << 13;

    /** The message is in flight under a prefetched lease, and its consumer has not reported a start. */
    static final int PREFETCHED = 1 << 14;

    private MessageFlags() {}
}
