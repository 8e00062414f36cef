package io.holdfast.core;

/**
 * A record with values that earlier versions cannot read: a node of such a version would halt at a log entry that
 * contains one. Such entries wait until every node of the cluster can read them.
 *
 * <p>The levels up to {@link #RELEASED} must not change, because stored logs are replayed under their rules. A new
 * rule needs a higher level.
 */
public interface FeatureBound {

    /** The lowest feature level. */
    int FIRST = 1;

    /** The level that allows arbitrary text in names, and a minimum hold when a lock is extended. */
    int NAMES = 2;

    /**
     * The level that adds replica verification: log entries that start a full check, and the running hash in
     * snapshots.
     */
    int VERIFICATION = 3;

    /**
     * Queue shards and caches follow the revised rules, which are switched on by a component of their commands, so that
     * older log entries replay unchanged. Snapshots have the id of the last event.
     */
    int REVISED_RULES = 4;

    /** The level that adds zones, regions and roles of nodes, leader placement, and eviction by use. */
    int TOPOLOGY = 5;

    /** The level from which a batch of messages keeps the order of each group when the queue is full. */
    int ORDERED_BATCHES = 6;

    /** The level from which tables that grow with use are reclaimed, and shared between principals. */
    int RECLAMATION = 6;

    /** The level that adds caches without eviction, and views of a prefix. */
    int CACHE_VIEWS = 6;

    /** The level that adds concurrency and rate limits of queues, topics, and temporary queues. */
    int TOPICS = 6;

    /** The level that isolates subscribers and message groups from each other, and adds operations on one group. */
    int ISOLATION = 7;

    /** The level that adds schedules. */
    int SCHEDULES = 7;

    /** The level from which a prefetched delivery expires without a failure. */
    int PREFETCH = 8;

    /** The level from which a shard tracks all messages of its schedules, and reports full message groups. */
    int SCHEDULE_RUNS = 8;

    /** The level whose greetings identify their process and report links. */
    int LINK_REPORTS = 8;

    /** The level whose nodes probe each other, and report the results in their greetings. */
    int SERVICE_REPORTS = 9;

    /** The level whose nodes report which kinds of requests they serve. */
    int REQUEST_REPORTS = 10;

    /**
     * The level of the latest release, which requests, queries and peer messages take for granted. A running peer below
     * it is refused, and a cluster serves no requests until all its members have confirmed it.
     */
    int RELEASED = REQUEST_REPORTS;

    /** The level from which the leases of its holds prolong an implicit session. */
    int SAFE_DEFAULTS = 11;

    /** The level that adds a change of only the lifetime of a cache entry. */
    int TOUCH = 11;

    /** The level from which a purge starts no sweep in a partition whose entries have none of its tags. */
    int UNUSED_TAGS = 11;

    /** The highest feature level that this version supports. */
    int CURRENT = SAFE_DEFAULTS;

    /** The feature level required to read this value. */
    int featureLevel();
}
