package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.FaultTolerance;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.nodes.NodeCommand.PreferRegions;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.membership.LeaderLoadMonitor;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.testing.counter.CounterCommand.Add;
import io.holdfast.testing.counter.CounterResult.Added;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five nodes in three regions of one zone each. */
@Slow
@Concurrent
class ZonedClusterTest {

    private static final int GROUPS = 2;
    private static final Map<String, String> REGIONS =
            Map.of("n1", "eu", "n2", "eu", "n3", "us", "n4", "us", "n5", "ap");

    /** The node that is never stopped. */
    private static final String OBSERVER = "n5";

    @Test
    void leadersFollowLoadAndRegionsAndAllGroupsSurviveAZone(@TempDir Path root) throws IOException {
        try (var cluster = LocalCluster.open(root, REGIONS.size(), GROUPS).replicas(3)) {
            REGIONS.forEach((node, region) -> cluster.locate(node, "a", region, NodeRole.AUTO));
            cluster.startAll();
            await(cluster, view -> isSettled(view) && survives(view, "any one region"));
            assertEveryCounterReaches(cluster, 1);

            separateTwoBusyGroups(cluster);

            cluster.submit(new PreferRegions(List.of("eu", "us")));
            await(cluster, view -> isLedFrom(view, "eu"));

            cluster.stop("n1");
            cluster.stop("n2");
            assertEveryCounterReaches(cluster, 2);
            cluster.transferLeadership(LocalCluster.COORDINATION, OBSERVER);
            await(cluster, view -> isLedFrom(view, "us") && survives(view, "no node"));
        }
    }

    /** Runs a load monitor with given rates and a fast clock, until the data group has moved to the node that it chose. */
    private static void separateTwoBusyGroups(LocalCluster cluster) {
        var rates = Map.of("coordination", 1_000.0, "data-0", 1_000.0, "data-1", 0.0);
        var observed = cluster.raftNode(OBSERVER).clusterMembership();
        var busy = observed.successors()
                .leaderSelection()
                .preferred(0, observed.nodeRegistry().assignedNodes("data-0"));
        var membership = cluster.raftNode(busy).clusterMembership();
        var registry = membership.nodeRegistry();
        var monitor = new LeaderLoadMonitor(
                busy, registry, membership.leaderHints(), membership.failureDetector()::isAlive, () -> rates);
        var clock = new AtomicLong();
        Eventually.until(
                () -> {
                    cluster.transferLeadership(LocalCluster.COORDINATION, busy);
                    cluster.transferLeadership(0, busy);
                    monitor.tick(cluster.raftNode(busy).groups(), clock.addAndGet(10_000));
                    return registry.topology().leaderOf(0) != null;
                },
                "no leader was chosen by load");

        assertThat(registry.topology().leaderOf(0)).isNotEqualTo(busy);
        Eventually.until(
                () -> cluster.awaitLeader(0).equals(registry.topology().leaderOf(0)), "the leader did not move");
    }

    private static void assertEveryCounterReaches(LocalCluster cluster, int value) {
        var add = new Request(
                new IdempotencyKey("", "add-" + value), 1, null, new Add("counter", 1, new Payload(new byte[] {1, 2, 3
                })));
        for (int number = 0; number < GROUPS; number++) {
            var group = cluster.group(OBSERVER, number);
            assertThat(LocalCluster.acrossElections(() -> group.submit(add).result()))
                    .isEqualTo(new Added(value));
        }
    }

    private static boolean isSettled(ClusterView view) {
        var planned = view.layout().plannedNodes(view.members());
        return planned.size() == GROUPS && view.members().entrySet().containsAll(planned.entrySet());
    }

    private static boolean survives(ClusterView view, String summary) {
        var tolerance = FaultTolerance.of(view, List.of());
        return tolerance != null && tolerance.summary().equals(summary);
    }

    private static boolean isLedFrom(ClusterView view, String region) {
        return view.groups().stream()
                .allMatch(group -> group.leader() != null
                        && REGIONS.get(group.leader().node()).equals(region));
    }

    private static void await(LocalCluster cluster, Predicate<ClusterView> condition) {
        var observer = cluster.node(OBSERVER);
        Eventually.until(
                () -> condition.test(observer.view()), () -> observer.view().toString());
    }
}
