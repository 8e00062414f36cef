package io.holdfast.core;

/**
 * Declares everything that grows with use or uptime. Its owner reports the usage and the maximum to a {@link
 * UsageReport}, from which the metrics, the capacity report and the findings are derived. Each constant
 * has a row in docs/reference/limits.md.
 */
public enum Limit {
    STATE_MEMORY(Unit.BYTES, WhenFull.REJECTS, "cache eviction, and consuming, releasing or deleting"),
    STORE_MEMORY(Unit.BYTES, WhenFull.RECYCLES, "flushing write buffers, and dropping cached blocks"),
    DISK(Unit.BYTES, WhenFull.REJECTS, "log compaction, and consuming or deleting"),
    IDEMPOTENCY_KEYS(WhenFull.RECYCLES, "expiry"),
    FENCING_TOKENS(WhenFull.RECYCLES, "dropping the lowest token"),
    SESSIONS(WhenFull.REJECTS, "ending sessions, or their expiry"),
    LOCKS(WhenFull.REJECTS, "releasing locks"),
    SESSION_ITEMS(WhenFull.REJECTS, "releasing them, or the end of the session"),
    COMPLETED_TICKETS(WhenFull.RECYCLES, "dropping the oldest"),
    SEMAPHORES(WhenFull.REJECTS, "deleting semaphores"),
    ELECTIONS(WhenFull.REJECTS, "resigning"),
    GROUPS(WhenFull.REJECTS, "leaving groups"),
    VACANT_VERSIONS(WhenFull.RECYCLES, "dropping the oldest"),
    API_KEYS(WhenFull.REJECTS, "revoking keys, or their expiry"),
    NODES(WhenFull.REJECTS, "removing nodes"),
    RAFT_LOG(Unit.BYTES, WhenFull.RECYCLES, "snapshots"),
    AUDIT_TRAIL(Unit.BYTES, WhenFull.RECYCLES, "deleting the oldest file"),
    EVENTS(WhenFull.RECYCLES, "dropping the oldest"),
    POLLED_TICKETS(WhenFull.RECYCLES, "expiry"),
    EVENT_STREAMS(WhenFull.REJECTS, "closing streams"),
    REQUESTS(WhenFull.REJECTS, "completing requests"),
    REQUEST_BODIES(Unit.BYTES, WhenFull.REJECTS, "completing requests"),
    METRIC_LABELS(WhenFull.RECYCLES, "deleting queues and caches"),

    QUEUES(WhenFull.REJECTS, "deleting queues"),
    QUEUE_MESSAGES(WhenFull.REJECTS, "acknowledging or purging messages, or their expiry"),
    QUEUE_BYTES(Unit.BYTES, WhenFull.REJECTS, "acknowledging or purging messages, or their expiry"),
    MESSAGES_IN_FLIGHT(WhenFull.THROTTLES, "settling messages, or their visibility timeout"),
    DEDUPLICATION_IDS(WhenFull.REJECTS, "the end of the deduplication window"),
    SETTLED_RECEIPTS(WhenFull.RECYCLES, "later settlements"),
    GROUP_RATES(WhenFull.REJECTS, "expiry"),
    PAUSED_GROUPS(WhenFull.REJECTS, "resuming message groups"),
    QUEUE_SCHEDULES(WhenFull.REJECTS, "deleting schedules"),
    TOPIC_SUBSCRIPTIONS(WhenFull.REJECTS, "deleting subscriptions"),
    TEMPORARY_SUBSCRIPTIONS(WhenFull.REJECTS, "deleting subscriptions, or the end of their sessions"),
    TEMPORARY_QUEUES(WhenFull.REJECTS, "deleting queues, or the end of their session"),
    WAITING_RECEIVES(WhenFull.REJECTS, "the end of the wait"),

    CACHES(WhenFull.REJECTS, "deleting caches"),
    CACHE_BYTES(Unit.BYTES, WhenFull.RECYCLES, "eviction"),
    UNEVICTED_CACHE_BYTES(Unit.BYTES, WhenFull.REJECTS, "deleting entries, or their expiry"),
    WRITE_BACK_BYTES(Unit.BYTES, WhenFull.REJECTS, "writing entries to Redis"),
    TAG_PURGES(WhenFull.RECYCLES, "summarizing the oldest"),
    CACHE_DELETIONS(WhenFull.RECYCLES, "expiry"),
    FILL_LEASES(WhenFull.RECYCLES, "expiry"),
    NEAR_CACHE(Unit.BYTES, WhenFull.RECYCLES, "eviction"),
    CLIENT_LEASES(WhenFull.REJECTS, "closing clients, or the expiry of their leases"),
    WAITING_READS(WhenFull.REJECTS, "the end of the wait");

    /** The usage from which a limit that rejects requests is reported as nearly reached. */
    public static final int WARNING_PERCENT = 80;

    /** What is counted. */
    public enum Unit {
        ITEMS,
        BYTES
    }

    /** What happens at the limit. */
    public enum WhenFull {
        /** New work is rejected or held up, so operators are warned beforehand. */
        REJECTS,
        /** Work is slowed down as its user has configured. */
        THROTTLES,
        /** Items are dropped or merged to make room; being full is normal. */
        RECYCLES
    }

    private final Unit unit;
    private final WhenFull whenFull;
    private final String reclaimedBy;

    Limit(WhenFull whenFull, String reclaimedBy) {
        this(Unit.ITEMS, whenFull, reclaimedBy);
    }

    Limit(Unit unit, WhenFull whenFull, String reclaimedBy) {
        this.unit = unit;
        this.whenFull = whenFull;
        this.reclaimedBy = reclaimedBy;
    }

    public Unit unit() {
        return unit;
    }

    public WhenFull whenFull() {
        return whenFull;
    }

    /** What lowers the usage, as a phrase that follows "reclaimed by". */
    public String reclaimedBy() {
        return reclaimedBy;
    }
}
