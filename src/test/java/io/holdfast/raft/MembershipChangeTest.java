package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.PeerState;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeResult;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests adding nodes to an existing cluster and removing nodes from it. */
@Slow
@Concurrent
class MembershipChangeTest {

    private static final SessionId ALICE = new SessionId(1, 1);
    private static final LockName PRINTER = new LockName("printer");

    @TempDir
    private Path data;

    @Test
    void aNodeCanJoinAsAVoterAndLeaveAgain() throws IOException {
        try (var cluster = LocalCluster.open(data, 3, 2).startAll()) {
            open(cluster);
            var token = acquire(cluster);

            var newcomer = cluster.join("n4");
            cluster.awaitReady("n4");
            awaitStanding(cluster, "n4", MembershipState.VOTER);

            assertThat(token(newcomer)).isEqualTo(token);
            for (var node : cluster.running()) {
                var registry = cluster.raftNode(node).clusterMembership().nodeRegistry();
                Eventually.until(
                        () -> registry.currentVoters().size() == 4, () -> node + ": " + registry.currentVoters());
                awaitGroupSize(cluster, node, 4);
            }

            retire(cluster, "n4");
            awaitStanding(cluster, "n4", MembershipState.REMOVED);
            Eventually.until(
                    () -> cluster.raftNode("n4").absence().contains("was removed"),
                    () -> newcomer.view().toString());

            awaitGroupSize(cluster, cluster.awaitLeader(), 3);
            assertThat(cluster.exitCode("n4")).isNull();
            assertThatThrownBy(() -> newcomer.read(LockPrimitive.LOCKS, (locks, now) -> locks.lockCount()))
                    .isInstanceOf(NoLeaderException.class)
                    .hasMessageContaining("was removed");
        }
    }

    @Test
    void aJoinedNodeKnowsItsPeersAfterARestart() throws IOException {
        try (var cluster = LocalCluster.open(data, 3, 1).startAll()) {
            open(cluster);
            cluster.join("n4");
            cluster.awaitReady("n4");
            var token = acquire(cluster);

            cluster.stop("n4");
            var back = cluster.join("n4");
            cluster.awaitReady("n4");

            assertThat(token(back)).isEqualTo(token);
            Eventually.until(
                    () -> standings(back.view().nodes(), MembershipState.VOTER) == 4,
                    () -> back.view().nodes().toString());
        }
    }

    /** The founder's configured member list lacks the nodes that joined later, but its replicated state has them. */
    @Test
    void aRestartedFounderKnowsTheNodesThatJoinedLater() throws IOException {
        try (var cluster = LocalCluster.open(data, 3, 1).startAll()) {
            open(cluster);
            var away = cluster.followers().getFirst();
            cluster.stop(away);
            cluster.join("n4");
            cluster.awaitReady("n4");

            var back = cluster.start(away);
            cluster.awaitReady(away);

            Eventually.until(
                    () -> standings(back.view().nodes(), MembershipState.VOTER) == 4
                            && back.view().nodes().stream().allMatch(node -> node.state() == PeerState.ALIVE),
                    () -> back.view().nodes().toString());
        }
    }

    /** Two nodes that compete for one place both open a replica, and one of them becomes a spare. */
    @Test
    void aSpareWithAnEmptyReplicaLearnsOfNewNodes() throws IOException {
        try (var cluster =
                LocalCluster.open(data, 3, 0).voters(3, Duration.ZERO).startAll()) {
            cluster.join("n4");
            awaitStanding(cluster, "n4", MembershipState.SPARE);
            var spare = cluster.raftNode("n4");
            cluster.replica("n4", LocalCluster.COORDINATION)
                    .open(spare.parts().local.server(), List.of());

            cluster.join("n5");

            var registry = spare.clusterMembership().nodeRegistry();
            Eventually.until(
                    () -> registry.row("n5") != null, () -> registry.rows().toString());
        }
    }

    @Test
    void theLeaderItselfCanBeRemoved() throws IOException {
        try (var cluster = LocalCluster.open(data, 3, 2).startAll()) {
            open(cluster);
            cluster.join("n4");
            cluster.awaitReady("n4");
            var token = acquire(cluster);
            var leader = cluster.awaitLeader();

            retire(cluster, leader);
            Eventually.until(
                    () -> cluster.raftNode(leader).absence().contains("was removed"),
                    () -> cluster.node(leader).view().toString());

            assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
            assertThat(token(cluster.leader())).isEqualTo(token);
            assertThat(cluster.exitCode(leader)).isNull();
        }
    }

    @Test
    void aRemovedNodeStaysRemovedAfterARestartAndRejoinsWithAnEmptyDisk() throws IOException {
        try (var cluster = LocalCluster.open(data, 3, 1).startAll()) {
            open(cluster);
            cluster.join("n4");
            cluster.awaitReady("n4");
            cluster.stop("n4");
            retire(cluster, "n4");
            awaitStanding(cluster, "n4", MembershipState.REMOVED);

            var late = cluster.join("n4");
            Eventually.until(
                    () -> cluster.raftNode("n4").absence().contains("was removed"),
                    () -> late.view().toString());
            assertThat(cluster.exitCode("n4")).isNull();
            cluster.stop("n4");
            cluster.join("n4");
            assertThat(cluster.raftNode("n4").absence()).contains("was removed");

            cluster.stop("n4");
            cluster.wipe("n4");
            cluster.join("n4");
            cluster.awaitReady("n4");
            awaitStanding(cluster, "n4", MembershipState.VOTER);
        }
    }

    @Test
    void aSurplusNodeBecomesASpareAndReplacesAFailedVoter() throws IOException {
        try (var cluster =
                LocalCluster.open(data, 3, 1).voters(3, Duration.ofSeconds(4)).startAll()) {
            open(cluster);
            var token = acquire(cluster);
            var spare = cluster.join("n4");
            awaitStanding(cluster, "n4", MembershipState.SPARE);
            Eventually.until(
                    () -> spare.leader() != null
                            && cluster.raftNode("n4").absence().contains("is a spare"),
                    () -> cluster.raftNode("n4").absence() + " " + spare.view().nodes());
            assertThat(cluster.leader().view().coordination().peers()).hasSize(3);
            assertThatThrownBy(() -> spare.read(LockPrimitive.LOCKS, (locks, now) -> locks.lockCount()))
                    .hasMessageContaining("is a spare");

            assertThat(spare.isSpare()).isTrue();

            var gone = cluster.followers().stream()
                    .filter(node -> !node.equals("n4"))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(gone);

            awaitStanding(cluster, gone, MembershipState.REMOVED);
            cluster.awaitReady("n4");
            assertThat(spare.isSpare()).isFalse();
            assertThat(token(spare)).isEqualTo(token);
        }
    }

    @Test
    void aSecondNodeWithTheSameNameIsRefusedWhileTheFirstIsAlive() throws IOException {
        try (var cluster = LocalCluster.open(data, 3, 0).startAll()) {
            open(cluster);
            var twin = LocalCluster.open(data.resolve("twin"), 0, 0);
            try (twin) {
                twin.members(cluster).join("n2");

                Eventually.until(
                        () -> cluster.leader().view().nodes().size() == 3
                                && standings(cluster.leader().view().nodes(), MembershipState.VOTER) == 3,
                        () -> cluster.leader().view().nodes().toString());
                assertThat(twin.raftNode("n2").group()).isNull();
                assertThat(cluster.leader().view().coordination().peers())
                        .extracting(peer -> peer.member().peer())
                        .containsExactly("n1", "n2", "n3");
            }
        }
    }

    /** A configuration is committed by a majority, so any one node may learn it later. */
    private static void awaitGroupSize(LocalCluster cluster, String node, int size) {
        Eventually.until(
                () -> cluster.node(node).view().groups().stream()
                        .allMatch(group -> group.peers().size() == size),
                () -> cluster.node(node).view().toString());
    }

    private static long standings(List<NodeStatus> nodes, MembershipState membershipState) {
        return nodes.stream().filter(node -> node.standing() == membershipState).count();
    }

    private static void awaitStanding(LocalCluster cluster, String node, MembershipState membershipState) {
        Eventually.until(
                () -> cluster.leader().view().nodes().stream()
                        .anyMatch(one -> one.member().node().equals(node) && one.standing() == membershipState),
                () -> cluster.leader().view().nodes().toString());
    }

    private void retire(LocalCluster cluster, String node) {
        assertThat(cluster.submit(new Retire(node, Cause.REQUESTED))).isInstanceOf(NodeResult.Retiring.class);
    }

    private void open(LocalCluster cluster) {
        cluster.submit(new OpenSession(ALICE, "s", 3_600_000, Map.of()));
        Eventually.until(
                () -> standings(cluster.leader().view().nodes(), MembershipState.VOTER)
                                == cluster.leader().view().nodes().size()
                        && cluster.raftNode(cluster.awaitLeader())
                                        .clusterMembership()
                                        .nodeRegistry()
                                        .rows()
                                        .size()
                                == 3,
                () -> cluster.leader().view().nodes().toString());
    }

    private FencingToken acquire(LocalCluster cluster) {
        var first = ((Granted) cluster.submit(acquisition())).token();
        cluster.submit(new Release(PRINTER, ALICE, null, first, 1));
        return ((Granted) cluster.submit(acquisition())).token();
    }

    private static Acquire acquisition() {
        return new Acquire(PRINTER, new Owner(ALICE, ""), LockMode.X, 0, 0);
    }

    private static FencingToken token(RatisCoordinationGroup node) {
        return node.read(LockPrimitive.LOCKS, (locks, now) -> locks.queries().inspect(PRINTER))
                .holders()
                .getFirst()
                .token();
    }
}
