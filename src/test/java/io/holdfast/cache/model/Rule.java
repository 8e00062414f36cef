package io.holdfast.cache.model;

/** The rules that make the protocol correct. A run can disable one to show that it is necessary. */
public enum Rule {
    /** If an invalidation arrives during a read, the result of that read is not cached. */
    READS_ARE_INVALIDATED,
    /** If an invalidation arrives during a write, the written value is not cached. */
    WRITES_ARE_INVALIDATED,
    /**
     * If a node drops its copy voluntarily, before a write or by eviction, it does not cache the results of its
     * requests in flight.
     */
    OWN_DROPS_INVALIDATE,
    /** A new leader assumes that every node may have every copy. */
    ALL_MAY_HOLD_AFTER_ELECTION,
    /** A home stops waiting for a node only after the node's lease has expired. */
    EXPIRY_WAITS_FOR_LEASE,
    /** A lease expiry carries the last known renewal number, and has no effect if the lease was renewed since. */
    EXPIRY_NAMES_RENEWAL,
    /** A write is proposed only when every older copy is gone. */
    ACKNOWLEDGED_BEFORE_PROPOSED,
    /** A node that writes drops its own copy first. */
    WRITER_DROPS_ITS_COPY,
    /** A node whose session was lost drops all copies before it opens another. */
    NEW_SESSION_STARTS_EMPTY,
    /** A node does not cache the response to a request that it sent in an earlier session. */
    ANSWER_NAMES_SESSION,
    /** Before the home answers a read, it confirms its leadership with a majority. */
    READ_BARRIER,
    /** The term reported by the requesting node confirms only the home of that term. */
    TERM_REPORT_NAMES_TERM,
    /** The requesting node reports its term after its read has begun. */
    TERM_REPORT_FOLLOWS_THE_READ,
    /** The term reported by the requesting node counts as a single vote; a majority is still required. */
    TERM_REPORT_IS_ONE_VOTE,
    /** A vote counts only under the member's current identity: a member that lost its disk has a new one. */
    TERM_REPORT_NAMES_MEMBER,
    /** The home's own vote counts only as long as it knows of no later term. */
    HOME_IS_IN_ITS_TERM,
    /** A member remembers its term across a restart. */
    TERMS_ARE_KEPT,
    /** A home answers only after it has applied everything that was committed before its election. */
    HOME_IS_READY,
    /** An entry with a proposed write stays locked until the write is applied. */
    LOCKED_UNTIL_APPLIED,
    /** An eviction notice identifies the grant of the evicted copy. */
    HINT_NAMES_GRANT,
    /** A write that reports a dropped copy identifies the grant of that copy. */
    DROP_NAMES_GRANT,
    /** A read that joins a request in flight uses that request's result only if the result may be cached. */
    JOINERS_NEED_A_GRANT,
    /** A writer is not granted a copy if another write to the entry has already been proposed. */
    NO_GRANT_BEFORE_ANOTHER_WRITE,
    /** While a write is in flight, no node is granted a copy. */
    NO_GRANT_WHILE_BUSY,
    /** A refresh request is granted only after the change is applied. */
    REFRESHES_WAIT_FOR_THE_CHANGE,
    /** A response is accepted only if its id matches the request in flight. */
    ANSWER_NAMES_REQUEST,
    /** A write is applied once, however often it arrives. */
    WRITES_ARE_APPLIED_ONCE,
    /** A retry of an applied write gets the original result, but is not granted a copy. */
    REPEATED_WRITES_BRING_NO_COPY,
    /** A node does not cache a response from a term older than the latest term it knows. */
    ANSWER_NAMES_TERM,

    // purges

    /** If a purge arrives during a read, the result is not cached, because its tags were unknown at the time. */
    PURGES_INVALIDATE_READS,
    /** If a purge arrives during a write of a value with the purged tag, the written value is not cached. */
    PURGES_INVALIDATE_WRITES,
    /** From the start of a purge until it is applied, no node is granted a copy with the purged tag. */
    TAG_IS_LOCKED,
    /** A purge is proposed only when every node has dropped the copies with its tag. */
    PURGE_ACKNOWLEDGED_BEFORE_PROPOSED,

    // time to live

    /** A node measures a copy's remaining lifetime from the time at which it sent the request. */
    TIME_COUNTS_FROM_REQUEST,
    /** A home computes the remaining lifetime by its own clock, not by the time of the last log entry. */
    TIME_LEFT_BY_THE_CLOCK,
    /** An expired entry is neither returned nor reported as missing until its expiry is committed. */
    DUE_WAITS_FOR_THE_LOG,

    // fill leases

    /** A fill is rejected at apply time if the entry has changed since the fill lease was granted. */
    FILL_CHECKED_WHEN_APPLIED,
    /** A fill is rejected if one of its tags was purged after the fill lease was granted. */
    FILL_CHECKED_AGAINST_PURGES,

    // the backing store

    /** The store accepts only versions that are newer than its own. */
    STORE_TAKES_ONLY_NEWER,
    /** A write-back marks the entry as clean only if the written version is still the current one. */
    CLEAN_NAMES_VERSION,
    /** A delete leaves a tombstone with its version in the store. */
    DELETES_LEAVE_A_MARK,
    /** Before a tombstone is removed, the store records the minimum version for new entries. */
    MARKS_LEAVE_A_HORIZON,
    /** Purged and expired entries are written back as deletions. */
    ENDS_ARE_WRITTEN_BACK
}
