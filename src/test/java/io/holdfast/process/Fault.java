package io.holdfast.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Something that happens to one node of a cluster and is over when it is healed.
 *
 * @param strike does it, and tells to which node
 */
record Fault(String name, Supplier<String> strike, Consumer<String> heal) {

    /** Longer than a node counts on its copies of cache entries. */
    private static final Duration PAST_THE_LEASE = Duration.ofSeconds(5);

    private static final Duration LONG_WAY = Duration.ofMillis(300);

    /** The leader is killed, another one leads, and it starts again. */
    static Fault kill(ProcessCluster cluster) {
        return new Fault("kill", () -> theLeader(cluster, cluster::kill), cluster::start);
    }

    /** All nodes are killed at the same time, and start again. */
    static Fault blackout(ProcessCluster cluster) {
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

    /** The leader stands still for longer than an election takes. */
    static Fault pause(ProcessCluster cluster) {
        return new Fault("pause", () -> theLeader(cluster, cluster::pause), cluster::resume);
    }

    /** The leader is cut off from its peers, while clients still reach it. */
    static Fault isolate(ProcessCluster cluster) {
        return new Fault("isolate", () -> theLeader(cluster, cluster::isolate), _ -> cluster.healAll());
    }

    /** A follower hears its peers and is not heard by them. */
    static Fault mute(ProcessCluster cluster) {
        return new Fault(
                "mute",
                () -> {
                    var follower = cluster.namesWithout(cluster.awaitLeader()).getFirst();
                    cluster.namesWithout(follower).forEach(peer -> cluster.mute(follower, peer));
                    return follower;
                },
                _ -> cluster.healAll());
    }

    /** The leader is asked to end, hands over, and starts again. */
    static Fault stop(ProcessCluster cluster) {
        return new Fault("stop", () -> theLeader(cluster, cluster::stop), cluster::start);
    }

    /** A follower stands still for longer than its lease. */
    static Fault pauseFollower(ProcessCluster cluster) {
        return new Fault("standstill", () -> aFollower(cluster, cluster::pause), cluster::resume);
    }

    /** A follower is cut off for longer than its lease. */
    static Fault isolateFollower(ProcessCluster cluster) {
        return new Fault("cut-off", () -> aFollower(cluster, cluster::isolate), _ -> cluster.healAll());
    }

    /** A follower is killed, and comes back with an empty disk. */
    static Fault wipe(ProcessCluster cluster) {
        return new Fault("wipe", () -> aFollower(cluster, cluster::kill), node -> {
            cluster.wipe(node);
            cluster.start(node);
        });
    }

    /** The leader and a follower do not reach each other, while the third node reaches both. */
    static Fault bridge(ProcessCluster cluster) {
        return between(cluster, "bridge", cluster::cut);
    }

    /** Connections between the leader and a follower are reset, as if the other process had ended. */
    static Fault reset(ProcessCluster cluster) {
        return between(cluster, "reset", cluster::refuse);
    }

    /** Everything between the leader and a follower is late. */
    static Fault delay(ProcessCluster cluster) {
        return between(cluster, "delay", (from, to) -> cluster.delay(from, to, LONG_WAY));
    }

    /** Ends by itself, since clients of the two nodes get little done meanwhile. */
    private static Fault between(ProcessCluster cluster, String name, BiConsumer<String, String> strike) {
        return new Fault(
                name,
                () -> {
                    var leader = cluster.awaitLeader();
                    var follower = cluster.namesWithout(leader).getFirst();
                    strike.accept(leader, follower);
                    strike.accept(follower, leader);
                    LockSupport.parkNanos(2 * PAST_THE_LEASE.toNanos());
                    cluster.healAll();
                    return follower;
                },
                _ -> {});
    }

    private static String aFollower(ProcessCluster cluster, Consumer<String> strike) {
        var follower = cluster.namesWithout(cluster.awaitLeader()).getFirst();
        strike.accept(follower);
        LockSupport.parkNanos(PAST_THE_LEASE.toNanos());
        return follower;
    }

    private static String theLeader(ProcessCluster cluster, Consumer<String> strike) {
        var leader = cluster.awaitLeader();
        strike.accept(leader);
        cluster.awaitLeaderOtherThan(leader);
        return leader;
    }
}
