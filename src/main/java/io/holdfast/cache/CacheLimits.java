package io.holdfast.cache;

/** Limits that commands are checked against. They are frozen: every node and every log relies on the same values. */
public final class CacheLimits {

    public static final int KEY_BYTES_MAX = 512;
    /** Size in bytes of one value as the client sent it. */
    public static final int VALUE_BYTES_MAX = 1 << 20;
    /** Keys in one batch: the entries written in one step are numbered in ten bits. */
    public static final int BATCH_MAX = 1_000;
    /** Total bytes of keys and values in one batch, which is a single log entry. */
    public static final int BATCH_BYTES_MAX = 2 << 20;

    public static final int CONTENT_TYPE_LENGTH_MAX = 255;
    public static final int TAGS_MAX = 32;
    public static final int TAG_LENGTH_MAX = 128;
    public static final long WINDOW_MILLIS_MAX = 365 * 86_400_000L;
    public static final long BYTES_MAX = 1L << 40;
    /** Longest lifetime of a fill lease. */
    public static final long FILL_MILLIS_MAX = 60_000;
    /** Deleted keys that one partition remembers in order to invalidate older fill leases. */
    public static final int TOMBSTONES_MAX = 100_000;
    /** Tag purges that one partition remembers at a time. */
    public static final int FLOORS_MAX = 10_000;
    /** Maximum number of rows per timer step. The rest are deferred so that other commands are not delayed. */
    public static final int STEP_MAX = 5_000;
    /**
     * Minimum headroom above a partition's size limit, however small the limit is. Writes beyond the headroom are
     * refused.
     */
    public static final long ROOM_BYTES_MIN = 4 << 20;
    /** Entries in one eviction command. */
    public static final int EVICTION_MAX = 1_000;
    /** Bytes charged for each entry in addition to its key and value. */
    public static final long ENTRY_OVERHEAD = 200;
    /** Rows on one page of a listing. */
    public static final int PAGE_MAX = 1_000;

    /** Entries in the view of a prefix. */
    public static final int VIEW_ENTRIES_MAX = 1_000;

    /** Total bytes of the keys and values in a view. */
    public static final int VIEW_BYTES_MAX = 2 << 20;
    /** Nodes that may keep copies; the home of an entry tracks them in a bit set of this size. */
    public static final int NODES_MAX = 64;

    public static final long LEASE_MILLIS_MAX = 60_000;

    public static final int NODE_LENGTH_MAX = 255;

    private CacheLimits() {}
}
