package io.holdfast.harness;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A fault that affects one node of a cluster until it is healed.
 *
 * @param inject injects the fault, and returns the affected node
 * @param slowsClients whether clients make little progress until the fault is healed
 */
public record Fault(String name, Supplier<String> inject, Consumer<String> heal, boolean slowsClients) {

    /** Longer than a node's lease on its cached copies. */
    private static final Duration PAST_THE_LEASE = Duration.ofSeconds(5);

    private static final Duration LINK_DELAY = Duration.ofMillis(300);

    Fault(String name, Supplier<String> inject, Consumer<String> heal) {
        this(name, inject, heal, false);
    }

    /** The leader is killed, and restarted after another node has taken over. */
    public static Fault kill(ProcessCluster cluster) {
        return new Fault("kill", () -> theLeader(cluster, cluster::kill), cluster::start);
    }

    /** All nodes are killed at the same time, and then restarted. */
    public static Fault blackout(ProcessCluster cluster) {
        return new Fault(
                "blackout",
                () -> {
                    cluster.names().forEach(cluster::kill);
                    cluster.names().forEach(cluster::start);
                    cluster.awaitReady();
                    return "all";
                },
                _ -> {});
    }

    /** The leader is paused for longer than an election takes. */
    public static Fault pause(ProcessCluster cluster) {
        return new Fault("pause", () -> theLeader(cluster, cluster::pause), cluster::resume);
    }

    /** The leader is cut off from its peers, while clients still reach it. */
    public static Fault isolate(ProcessCluster cluster) {
        return new Fault("isolate", () -> theLeader(cluster, cluster::isolate), _ -> cluster.healAll());
    }

    /** A follower can receive from its peers, but cannot send to them. */
    public static Fault mute(ProcessCluster cluster) {
        return new Fault(
                "mute",
                () -> {
                    var follower = cluster.namesWithout(cluster.awaitLeader()).getFirst();
                    cluster.namesWithout(follower).forEach(peer -> cluster.mute(follower, peer));
                    return follower;
                },
                _ -> cluster.healAll());
    }

    /** The leader shuts down gracefully, transferring leadership, and is restarted. */
    public static Fault stop(ProcessCluster cluster) {
        return new Fault("stop", () -> theLeader(cluster, cluster::stop), cluster::start);
    }

    /** A follower is paused for longer than its lease. */
    public static Fault pauseFollower(ProcessCluster cluster) {
        return new Fault("standstill", () -> aFollower(cluster, cluster::pause), cluster::resume);
    }

    /** A follower is cut off for longer than its lease. */
    public static Fault isolateFollower(ProcessCluster cluster) {
        return new Fault("cut-off", () -> aFollower(cluster, cluster::isolate), _ -> cluster.healAll());
    }

    /** A follower is killed, and restarted with an empty disk. */
    public static Fault wipe(ProcessCluster cluster) {
        return new Fault("wipe", () -> aFollower(cluster, cluster::kill), node -> {
            cluster.wipe(node);
            cluster.start(node);
        });
    }

    /** The leader and a follower cannot reach each other, while the third node can reach both. */
    public static Fault bridge(ProcessCluster cluster) {
        return between(cluster, "bridge", cluster::cut);
    }

    /** Connections between the leader and a follower are reset, as if the other process had ended. */
    public static Fault reset(ProcessCluster cluster) {
        return between(cluster, "reset", cluster::refuse);
    }

    /** All traffic between the leader and a follower is delayed. */
    public static Fault delay(ProcessCluster cluster) {
        return between(cluster, "delay", (from, to) -> cluster.delay(from, to, LINK_DELAY));
    }

    /** Every node sends to its peers at 5 Mbit/s. */
    public static Fault narrowLinks(ProcessCluster cluster) {
        return onAllLinks(
                cluster,
                "bandwidth",
                () -> cluster.names().forEach(node -> cluster.links().limit(node, Uplink.ofMegabits(5))));
    }

    /** Every link loses 2% of its TCP segments. */
    public static Fault packetLoss(ProcessCluster cluster) {
        return onAllLinks(
                cluster,
                "loss",
                () -> cluster.names().forEach(node -> cluster.links().limit(node, Uplink.losing(0.02))));
    }

    /** All existing connections between nodes stay open but silently drop their data; new connections work. */
    public static Fault silence(ProcessCluster cluster) {
        return onAllLinks(cluster, "silence", cluster.links()::silenceConnections);
    }

    /**
     * The leader is paused for longer than an election while name lookups fail. Requires a cluster that uses host
     * names.
     */
    public static Fault failingLookups(ProcessCluster cluster) {
        return withoutNames(cluster, "failing-lookups", NameService::fail);
    }

    /** The leader is paused for longer than an election while name lookups hang. */
    public static Fault hangingLookups(ProcessCluster cluster) {
        return withoutNames(cluster, "hanging-lookups", NameService::hang);
    }

    private static Fault withoutNames(ProcessCluster cluster, String name, Consumer<NameService> inject) {
        return new Fault(
                name,
                () -> {
                    inject.accept(cluster.nameService());
                    LockSupport.parkNanos(NameService.PAST_THE_CACHE.toNanos());
                    return theLeader(cluster, cluster::pause);
                },
                node -> {
                    cluster.resume(node);
                    cluster.healAll();
                });
    }

    /**
     * The leader's clock jumps a day ahead and a follower's an hour back; then both are reset. See {@link WallClocks}.
     */
    public static Fault clockJumps(ProcessCluster cluster) {
        return new Fault(
                "clock-jumps",
                () -> {
                    var leader = cluster.awaitLeader();
                    WallClocks.set(cluster, leader, Duration.ofDays(1));
                    WallClocks.set(cluster, cluster.namesWithout(leader).getFirst(), Duration.ofHours(-1));
                    return leader;
                },
                _ -> cluster.names().forEach(node -> WallClocks.set(cluster, node, Duration.ZERO)));
    }

    /** A fault of all links, which lasts for several leases. */
    private static Fault onAllLinks(ProcessCluster cluster, String name, Runnable inject) {
        return new Fault(
                name,
                () -> {
                    inject.run();
                    LockSupport.parkNanos(2 * PAST_THE_LEASE.toNanos());
                    return "all";
                },
                _ -> cluster.healAll(),
                true);
    }

    /** A fault of the link between the leader and a follower, which lasts for several leases. */
    private static Fault between(ProcessCluster cluster, String name, BiConsumer<String, String> inject) {
        return new Fault(
                name,
                () -> {
                    var leader = cluster.awaitLeader();
                    var follower = cluster.namesWithout(leader).getFirst();
                    inject.accept(leader, follower);
                    inject.accept(follower, leader);
                    LockSupport.parkNanos(2 * PAST_THE_LEASE.toNanos());
                    return follower;
                },
                _ -> cluster.healAll(),
                true);
    }

    private static String aFollower(ProcessCluster cluster, Consumer<String> inject) {
        var follower = cluster.namesWithout(cluster.awaitLeader()).getFirst();
        inject.accept(follower);
        LockSupport.parkNanos(PAST_THE_LEASE.toNanos());
        return follower;
    }

    private static String theLeader(ProcessCluster cluster, Consumer<String> inject) {
        var leader = cluster.awaitLeader();
        inject.accept(leader);
        cluster.awaitLeaderOtherThan(leader);
        return leader;
    }
}
