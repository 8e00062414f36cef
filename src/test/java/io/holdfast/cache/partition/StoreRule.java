package io.holdfast.cache.partition;

/**
 * The rules that keep a cache consistent with its backing store. A run can disable one to show that it is necessary.
 */
enum StoreRule {
    /** The store accepts only versions that are newer than its own. */
    STORE_TAKES_ONLY_NEWER,
    /** A delete leaves a tombstone with its version in the store. */
    DELETES_LEAVE_A_MARK,
    /** The store refuses writes from a leader of an earlier term than the last writer's. */
    WRITES_NAME_THE_TERM,
    /** The store rejects a write whose log sequence number is lower than that of the last accepted write. */
    WRITES_NAME_THE_STEP,
    /** The watermark is the log sequence number of the written state, not a count of writes. */
    MARKS_ARE_STEPS,
    /** The store refuses writes if it has restarted without the writer knowing. */
    WRITES_NAME_THE_RUN,
    /** The store rejects a write if its watermark is lower than the writer expects. */
    WRITES_NAME_THE_MARK,
    /**
     * A read from the store is valid only if the store has the run id recorded in the log, and has reached the
     * recorded watermark.
     */
    READS_NAME_RUN_AND_MARK,
    /** Only the versions that were written are marked as clean, not later ones. */
    CLEAN_NAMES_VERSION,
    /** A write sent before the last reconnect to the store does not mark any entry as clean. */
    CLEAN_NAMES_LIFE,
    /** After the store loses data, a new epoch begins, with a separate key space. */
    A_LOSS_BEGINS_AN_EPOCH,
    /** After the store loses data, all entries are written back again. */
    A_LOSS_MAKES_DIRTY,
    /** An entry is not evicted until it has been written back. */
    WHAT_IS_DIRTY_STAYS,
    /** Deletions and expirations are written back too. */
    ENDS_ARE_WRITTEN_BACK,
    /** An entry is loaded from the store only if its key has not changed since the lookup. */
    LOOKUP_CHECKED_WHEN_APPLIED,
    /** An entry is not loaded if one of its tags was purged after it was stored. */
    PURGES_REACH_THE_STORE
}
