package io.holdfast.raft;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.nodes.NodePrimitive.NODES;
import static io.holdfast.security.apikey.ApiKeyPrimitive.KEYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.RaftRole;
import io.holdfast.core.Access;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.nodes.NodeCommand;
import io.holdfast.nodes.NodePrimitive;
import io.holdfast.nodes.NodeResult;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.security.apikey.ApiKeyCommand;
import io.holdfast.security.apikey.ApiKeyHash;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.security.apikey.ApiKeyMachine;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import io.holdfast.testing.counter.CounterCommand.Add;
import io.holdfast.testing.counter.CounterPrimitive;
import io.holdfast.testing.counter.CounterResult.Added;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests data nodes and edge nodes, which have no replica of the coordination group. */
@Slow
@Concurrent
class NodeRolesTest {

    @TempDir
    private Path data;

    private long count;

    @Test
    void edgeNodeReadsMetadataLinearizablyAndTakesNoFreeVote() throws IOException {
        try (var cluster = open(1, 1).startAll()) {
            var edge = cluster.role("e1", NodeRole.EDGE).join("e1");
            cluster.awaitReady("e1");
            for (long number = 1; number <= 20; number++) {
                var id = new ApiKeyId(number);
                cluster.submit(new ApiKeyCommand.Create(id, "p" + number, new ApiKeyHash(1, 2, 3, 4), Access.ALL, 0));
                boolean isFound = edge.read(KEYS, (keys, _) -> keys.find(id) != null);
                assertThat(isFound).isTrue();
            }
            cluster.submit(new ApiKeyCommand.Revoke(new ApiKeyId(1)));
            Eventually.until(
                    () -> edge.readLocal(KEYS, (keys, _) -> keys.count() == 19), () -> "the key is not revoked");
            increment(cluster, 1);

            assertThatThrownBy(() -> edge.read(LOCKS, (locks, _) -> locks.lockCount()))
                    .isInstanceOf(NotLeaderException.class);
            awaitStanding(cluster, "e1", MembershipState.EDGE);
            assertThat(edge.view().groups()).allMatch(group -> group.role() == RaftRole.ABSENT);
            assertThat(cluster.raftNode("e1").groups()).noneMatch(LocalGroup::isOpen);
            assertThat(registerAnother(cluster, "e1")).contains("a second node with the same name is refused");
            assertThat(registerAnother(cluster, "n1")).contains("a voter with another disk is named n1");

            cluster.stop("n1");
            assertRefused(() -> cluster.role("n1", NodeRole.EDGE).start("n1"), "but this node has replicas");
        }
    }

    @Test
    void soleVoterServesAfterARestartBesideItsDeadDataNode() throws IOException {
        try (var cluster =
                open(1, 1).voters(1, Duration.ofMinutes(10)).replicas(3).startAll()) {
            cluster.role("d1", NodeRole.DATA).join("d1");
            Eventually.until(() -> cluster.node("n1").view().groups().stream()
                    .anyMatch(group -> group.peers().size() == 2));
            cluster.stop("d1");
            cluster.stop("n1");

            cluster.start("n1");

            Eventually.until(() -> cluster.node("n1").leads());
            cluster.submit(new ApiKeyCommand.Create(new ApiKeyId(1), "p", new ApiKeyHash(1, 2, 3, 4), Access.ALL, 0));
            assertThat(cluster.node("n1").<ApiKeyMachine, Integer>read(KEYS, (keys, _) -> keys.count()))
                    .isEqualTo(1);
        }
    }

    @Test
    void edgeNodeFoundsNoCluster() throws IOException {
        try (var cluster = open(1, 1)) {
            assertRefused(() -> cluster.role("n1", NodeRole.EDGE).start("n1"), "cannot found a cluster");
        }
    }

    @Test
    void failedDataNodeIsReplacedAndAnotherTakesAFreeVote() throws IOException {
        try (var cluster =
                open(2, 2).voters(2, Duration.ofSeconds(3)).replicas(3).startAll()) {
            increment(cluster, 2);
            for (var node : List.of("d1", "d2")) {
                cluster.role(node, NodeRole.DATA).join(node);
            }
            awaitStanding(cluster, "d2", MembershipState.DATA);
            awaitReplicasOnRunningNodes(cluster, 3);
            increment(cluster, 2);

            cluster.stop("d1");
            assertRefused(() -> cluster.role("d1", NodeRole.EDGE).join("d1"), "this node has replicas");
            assertRefused(() -> cluster.role("d1", NodeRole.AUTO).join("d1"), "set holdfast.node.role=data");
            awaitStanding(cluster, "d1", MembershipState.REMOVED);
            awaitReplicasOnRunningNodes(cluster, 3);
            increment(cluster, 2);

            cluster.submit(new NodeCommand.Retire("n2", NodeCommand.Cause.REQUESTED));
            awaitStanding(cluster, "d2", MembershipState.VOTER);
            cluster.stop("n2");
            int locks = LocalCluster.acrossElections(
                    () -> cluster.node("d2").read(LOCKS, (machine, _) -> machine.lockCount()));
            assertThat(locks).isZero();
            increment(cluster, 2);
        }
    }

    @Test
    void failedEdgeNodesAreRemovedWhenTheRegistryIsCrowded() throws IOException {
        try (var cluster = open(1, 1).voters(1, Duration.ofMillis(100)).startAll()) {
            var address = "127.0.0.1:" + Ports.free();
            var requests = new ArrayList<Request>();
            for (int number = 1; number <= 48; number++) {
                var node = "e" + number;
                requests.add(new Request(
                        null,
                        0,
                        null,
                        new NodeCommand.Enlist(node, node, address, "http://" + address, "http://" + address)));
                requests.add(new Request(null, 0, null, new NodeCommand.Locate(node, "", "", NodeRole.EDGE)));
            }
            Eventually.until(
                    () -> cluster.raftNode("n1").clusterMembership().features().agreed() == FeatureBound.CURRENT,
                    "no feature level is agreed");
            assertThat(cluster.leader().submitAll(requests, Duration.ZERO))
                    .noneMatch(reply -> reply.get().result() instanceof NodeResult.Refused);

            Eventually.until(
                    () -> cluster.leader()
                            .read(
                                    NodePrimitive.NODES,
                                    (nodes, _) -> nodes.activeCount() == 48 && nodes.retiring() == null),
                    "no edge node was removed");
        }
    }

    private LocalCluster open(int size, int groups) throws IOException {
        return new LocalCluster(
                data, size, groups, Duration.ofSeconds(20), List.of(LOCKS, KEYS, NODES, CounterPrimitive.COUNTERS));
    }

    private static void assertRefused(Runnable start, String reason) {
        assertThatThrownBy(start::run)
                .isInstanceOf(ConfigurationRefusedException.class)
                .hasMessageContaining(reason);
    }

    private static String registerAnother(LocalCluster cluster, String node) {
        var leader = cluster.raftNode(cluster.awaitLeader());
        var address = "127.0.0.1:" + Ports.free();
        var request = new PeerRequest.Register(
                new NodeCommand.Enlist(node, node + ".other", address, "http://" + address, "http://" + address),
                new NodeCommand.Locate(node, "", "", NodeRole.EDGE));
        return leader.clusterMembership()
                .registrar()
                .register(leader.group(), request)
                .toString();
    }

    /** Increments a counter in each group through each node, and checks that no increment was lost. */
    private void increment(LocalCluster cluster, int groups) {
        for (var node : cluster.running()) {
            count++;
            var request = new Request(
                    new IdempotencyKey("", "k" + count), 1, null, new Add("c", 1, new Payload(new byte[] {1})));
            for (int group = 0; group < groups; group++) {
                assertThat(cluster.group(node, group).submit(request).result()).isEqualTo(new Added(count));
            }
        }
    }

    private static void awaitReplicasOnRunningNodes(LocalCluster cluster, int replicas) {
        Eventually.until(
                () -> {
                    var view = cluster.leader().view();
                    var hosts = new HashSet<String>();
                    for (var group : view.groups().subList(1, view.groups().size())) {
                        var members = group.peers().stream()
                                .map(peer -> peer.member().node())
                                .sorted()
                                .toList();
                        if (members.size() != replicas
                                || !members.equals(view.assignments().get(group.group()))) {
                            return false;
                        }
                        hosts.addAll(members);
                    }
                    return hosts.equals(Set.copyOf(cluster.running()));
                },
                () -> cluster.leader().view().toString());
    }

    private static void awaitStanding(LocalCluster cluster, String node, MembershipState standing) {
        Eventually.until(
                () -> cluster.leader().view().nodes().stream()
                        .anyMatch(one -> one.member().node().equals(node) && one.standing() == standing),
                () -> cluster.leader().view().toString());
    }
}
