package io.holdfast.concurrent;

import java.time.Duration;
import java.util.Locale;

/**
 * The table of a node's periodic work, with the thread and the period in milliseconds of each task. Tasks of one thread
 * that are due together run in the order of this table.
 */
public enum PeriodicWork {
    /** Advances cluster time, and expires sessions and proposals. An idle node sleeps longer. */
    GROUP_TIMERS(Lane.TIMERS, 50),

    /** Measures this node's disk and HTTP port, and acts on the verdict. */
    HEALTH(Lane.PEERS, 250),
    /** Probes the HTTP ports of other nodes, and checks that a thread can be started. */
    PROBES(Lane.PEERS, 1_000),
    /** Greets the nodes that heartbeats do not reach. A declined heartbeat closes the connection, so this runs first. */
    GREETINGS(Lane.PEERS, 1_000),
    /** Notifies a sole founder that its cluster exists. */
    FOUNDER_NOTICE(Lane.PEERS, 1_000),
    /** Derives the blocked links from the reports of all nodes. */
    LINKS(Lane.PEERS, 1_000),
    /** Sends a heartbeat to every other node, and detects failed nodes. */
    HEARTBEATS(Lane.PEERS, 1_000),

    /** Checks whether the node must exit. */
    EXIT(Lane.STATE, 250),
    /** Refreshes the node registry, the feature level, the load window and the log positions of peers. */
    REGISTRY(Lane.STATE, 250),
    /** Compares replicas that have changed, and contains those that have diverged. */
    VERIFICATION(Lane.STATE, 250),
    /** Logs the changes of roles that Ratis does not announce. */
    STATE_CHANGES(Lane.STATE, 1_000),
    /** Repairs stuck replication, and starts elections that Ratis has missed. */
    REPLICATION(Lane.STATE, 1_000),
    /** Keeps the connections for elections open. */
    ELECTION_CONNECTIONS(Lane.STATE, 1_000),
    /** Plans changes of members and leaders. */
    MEMBERSHIP(Lane.STATE, 1_000),
    /** Balances the leaders by their load. */
    LEADER_LOAD(Lane.STATE, 1_000),
    /** Registers this node's address, labels and role, and detects its removal. A new cluster's first write waits for it. */
    REGISTRATION(Lane.STATE, 250),
    /** Measures the state, and compares it with the capacity of each node. */
    MEMORY(Lane.STATE, 1_000),

    /** Measures the free space, and repairs emptied files. With ample space, it runs every 500 ms. */
    DISK_SPACE(Lane.DISK, 100),
    /** Stores the addresses of other nodes after a change. */
    ADDRESSES(Lane.DISK, 1_000),
    /** Stores the round trip of a long link after a change. */
    ROUND_TRIPS(Lane.DISK, 1_000),
    /** Lists the quarantine, and decides whether a diverged node restarts. */
    REBUILD(Lane.DISK, 1_000),

    /** Ensures that an admin key exists. Until then, it runs every 250 ms. */
    FIRST_KEY(Lane.COORDINATION, 5_000),
    /** Publishes leader changes and failures of nodes. */
    CLUSTER_EVENTS(Lane.COORDINATION, 500),
    /** Logs new deadlocks. */
    DEADLOCK_LOG(Lane.COORDINATION, 1_000),

    /** Aligns the shards with the catalog of queues. */
    SHARD_RECONCILER(Lane.CATALOGS, 1_000),
    /** Aligns the partitions with the catalog of caches. */
    CACHE_RECONCILER(Lane.CATALOGS, 1_000),
    /** Drops the counters and soft state of deleted caches. */
    CACHE_COUNTERS(Lane.CATALOGS, 10_000),

    /** Records when findings began. */
    FINDINGS(Lane.REPORTS, 5_000),
    /** Updates the gauges of queues. */
    QUEUE_METERS(Lane.REPORTS, 10_000),
    /** Updates the gauges of schedules. */
    SCHEDULE_METERS(Lane.REPORTS, 10_000),
    /** Updates the gauges of caches. */
    CACHE_METERS(Lane.REPORTS, 10_000),
    /** Collects samples for the console, at the configured interval. */
    HISTORY(Lane.REPORTS, 10_000),
    /** Warns of nodes without authentication. */
    AUTHENTICATION_COMPARISON(Lane.REPORTS, 15_000),

    /** Adds carriers to a stalled scheduler of virtual threads, for which any other task may be waiting. */
    CARRIER_WATCHDOG(Lane.OWN, 1_000),
    /** Advances and stores the activity counters. Its forced writes must not delay the measurement of free space. */
    ACTIVITY(Lane.OWN, 2_000),
    /** Renews and expires the leases of copies. Without leases, it runs every second. */
    CACHE_LEASES(Lane.OWN, 50),
    /** Evicts entries while memory is short. */
    CACHE_MEMORY(Lane.OWN, 1_000),
    /** Fires due schedules. While no entry is applied, it sleeps until the next one is due, for up to a second. */
    SCHEDULE_TRIGGER(Lane.OWN, 200),
    /** Fetches the keys of token issuers when they are due. */
    SIGNING_KEYS(Lane.OWN, 1_000),
    /** Updates the mirror in Redis, at the configured interval. */
    QUEUE_MIRROR(Lane.OWN, 1_000),
    /** Writes entries to Redis, at the configured interval. */
    CACHE_WRITE_BACK(Lane.OWN, 1_000);

    /** A thread, for the tasks that may wait for the same things. */
    enum Lane {
        /** Never waits. */
        TIMERS,
        /** Waits for no disk, peer or replicated state. */
        PEERS,
        /** May wait for the local replicas, and so for the disk. */
        STATE,
        /** May wait for the disk. */
        DISK,
        /** May wait for the coordination group. */
        COORDINATION,
        /** May wait for any group. */
        CATALOGS,
        /** May scan all resources, and wait briefly for peers. */
        REPORTS,
        /** The task shares its thread with no other. */
        OWN
    }

    private final Lane lane;
    private final Duration period;

    PeriodicWork(Lane lane, long periodMillis) {
        this.lane = lane;
        this.period = Duration.ofMillis(periodMillis);
    }

    /** The interval between rounds. A self-paced task chooses its own, and waits this long after a failure. */
    public Duration period() {
        return period;
    }

    /** The name in metrics and log messages. */
    String label() {
        return labelOf(this);
    }

    public String threadName() {
        return lane == Lane.OWN ? label() : "tick-" + labelOf(lane);
    }

    private static String labelOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
