package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.testing.counter.CounterCommand.Add;
import io.holdfast.testing.counter.CounterQuery.ValueOf;
import io.holdfast.testing.counter.CounterQueryResult.Value;
import io.holdfast.testing.counter.CounterResult.Added;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests data groups that are replicated on a subset of the nodes, and that migrate when nodes join or leave. */
@Slow
@Concurrent
class ReplicaSubsetTest {

    private static final int GROUPS = 3;
    private static final int COPIES = 3;

    /** Enough entries that sending them takes a moment. */
    private static final int HISTORY = 300;

    private static final String COUNTER = "sheep";
    private static final Payload NOTE = new Payload(new byte[] {1});

    @TempDir
    private Path data;

    private long keys;
    private final long[] counted = new long[GROUPS];

    @Test
    void withNoMoreNodesThanReplicasAllNodesHaveAllGroups() throws IOException {
        try (var cluster = open(COPIES).startAll()) {
            count(cluster);
            var follower = cluster.followers().getFirst();
            cluster.stop(follower);
            cluster.start(follower);
            cluster.awaitReady(follower);
            count(cluster);

            areServedEverywhere(cluster);
            for (var node : cluster.running()) {
                assertThat(cluster.node(node).view().assignments()).as(node).isEmpty();
                assertThat(cluster.raftNode(node).groups()).as(node).allMatch(LocalGroup::isMember);
                assertThat(absences(cluster, node)).as(node).isZero();
            }
        }
    }

    @Test
    void groupsMoveToANewNodeAndBackWhenItLeaves() throws IOException {
        try (var cluster = open(3).startAll()) {
            count(cluster);
            for (var node : List.of("n4", "n5")) {
                cluster.join(node);
                awaitStanding(cluster, node, MembershipState.VOTER);
                awaitEven(cluster);
                count(cluster);
            }
            areServedEverywhere(cluster);
            assertThat(cluster.running().stream()
                            .mapToLong(node -> absences(cluster, node))
                            .sum())
                    .isGreaterThanOrEqualTo(3);

            for (var node : List.of("n5", "n4")) {
                retire(cluster, node);
                awaitStanding(cluster, node, MembershipState.REMOVED);
                cluster.stop(node);
                awaitEven(cluster);
                count(cluster);
            }

            areServedEverywhere(cluster);
            for (var node : cluster.running()) {
                cluster.awaitReady(node);
                assertThat(cluster.raftNode(node).groups()).as(node).allMatch(LocalGroup::isMember);
            }
        }
    }

    @Test
    void aNewLeaderContinuesAReplicaMigration() throws IOException {
        try (var cluster = open(3).startAll()) {
            count(cluster);
            cluster.join("n4");
            Eventually.until(
                    () -> !cluster.leader().view().assignments().isEmpty(),
                    () -> cluster.leader().view().toString());

            var gone = cluster.awaitLeader();
            cluster.stop(gone);
            cluster.start(gone);

            awaitStanding(cluster, "n4", MembershipState.VOTER);
            awaitEven(cluster);
            count(cluster);
            areServedEverywhere(cluster);
        }
    }

    @Test
    void aNodeThatLeftAGroupStaysOutAfterARestartAndRejoinsWhenAssigned() throws IOException {
        try (var cluster = open(3).startAll()) {
            var without = grow(cluster);

            cluster.stop(without);
            cluster.start(without);
            awaitEven(cluster);
            cluster.awaitReady(without);
            assertThat(cluster.node(without).view().groups())
                    .filteredOn(group -> group.role() == RaftRole.ABSENT)
                    .isNotEmpty()
                    .allMatch(group -> group.ready() && group.peers().size() == COPIES);
            count(cluster);

            retire(cluster, "n4");
            awaitStanding(cluster, "n4", MembershipState.REMOVED);
            cluster.stop("n4");
            awaitEven(cluster);
            cluster.stop(without);
            cluster.start(without);
            cluster.awaitReady(without);

            assertThat(absences(cluster, without)).isZero();
            count(cluster);
            areServedEverywhere(cluster);
        }
    }

    /**
     * The part of the log that the node has received still lists it as a member, so only the node itself can ask the
     * next leader to add it.
     */
    @Test
    void aRejoiningNodeAsksTheNextLeaderWhenItsLeaderStops() throws IOException {
        try (var cluster = open(3).startAll()) {
            var without = grow(cluster);
            int number = absent(cluster, without);
            for (int i = 0; i < HISTORY; i++) {
                add(cluster.group(without, number));
            }
            counted[number] += HISTORY;
            var name = LocalGroups.dataGroup(number);

            retire(cluster, "n4");
            Eventually.until(() -> part(cluster, without, name).isOpen(), () -> name + " is not opened by " + without);
            var leader = cluster.group(without, number).leader();
            if (leader != null && !leader.node().equals("n4")) {
                cluster.stop(leader.node());
                cluster.start(leader.node());
            }

            awaitStanding(cluster, "n4", MembershipState.REMOVED);
            cluster.stop("n4");
            awaitEven(cluster);
            assertThat(part(cluster, without, name).isMember()).isTrue();
            count(cluster);
            areServedEverywhere(cluster);
        }
    }

    private static LocalGroup part(LocalCluster cluster, String node, String group) {
        return cluster.raftNode(node).groups().stream()
                .filter(one -> one.name().equals(group))
                .findFirst()
                .orElseThrow();
    }

    /** The number of a group that the node has left. */
    private static int absent(LocalCluster cluster, String node) {
        return IntStream.range(0, GROUPS)
                .filter(number ->
                        !part(cluster, node, LocalGroups.dataGroup(number)).isOpen())
                .findFirst()
                .orElseThrow();
    }

    /** All five nodes are founders of every group, which exceeds the replication factor. */
    @Test
    void groupsAreDistributedIfThereAreMoreFoundersThanReplicas() throws IOException {
        try (var cluster = open(5).startAll()) {
            count(cluster);
            awaitEven(cluster);
            count(cluster);
            areServedEverywhere(cluster);
            assertThat(cluster.leader().view().assignments()).hasSize(GROUPS);
        }
    }

    private LocalCluster open(int size) throws IOException {
        return LocalCluster.open(data, size, GROUPS).replicas(COPIES);
    }

    /** Counts the groups from which the node has been removed. */
    private static long absences(LocalCluster cluster, String node) {
        try (var files = Files.list(cluster.data(node))) {
            return files.filter(file -> file.getFileName().toString().startsWith("absent-"))
                    .count();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Each group is on its assigned nodes, and the number of groups on each node differs by at most one. */
    private static void awaitEven(LocalCluster cluster) {
        Eventually.until(
                () -> isEven(cluster),
                () -> cluster.running().stream()
                        .map(node -> node + " "
                                + cluster.raftNode(node).pong().led() + " "
                                + cluster.node(node).view().groups().stream()
                                        .map(RaftGroupView::role)
                                        .toList())
                        .toList()
                        .toString());
    }

    private static boolean isEven(LocalCluster cluster) {
        var leader = cluster.raftNode(cluster.awaitLeader()).clusterMembership().nodeRegistry();
        Map<String, Integer> loads = new TreeMap<>();
        var nodes = leader.currentVoters().stream().map(PeerDirectory::nodeOf).toList();
        nodes.forEach(node -> loads.put(node, 0));
        for (int number = 0; number < GROUPS; number++) {
            var name = LocalGroups.dataGroup(number);
            var there = members(cluster, name);
            var wanted = leader.assignedNodes(name);
            if (there.size() != Math.min(COPIES, nodes.size()) || (wanted != null && !there.equals(wanted))) {
                return false;
            }
            there.forEach(node -> loads.merge(node, 1, Integer::sum));
        }
        boolean areSpread = Collections.max(loads.values()) - Collections.min(loads.values()) <= 1;
        return areSpread && cluster.running().stream().allMatch(node -> hasWhatItIsToHave(cluster, node));
    }

    /** All other replicas are closed and deleted. */
    private static boolean hasWhatItIsToHave(LocalCluster cluster, String node) {
        return cluster.raftNode(node).groups().stream()
                .filter(group -> !LocalGroups.isCoordination(group))
                .allMatch(group -> members(cluster, group.name()).contains(node) == group.isOpen()
                        && Files.exists(directory(cluster, node, group)) == group.isOpen());
    }

    private static Path directory(LocalCluster cluster, String node, LocalGroup group) {
        return cluster.data(node).resolve("raft").resolve(group.id().getUuid().toString());
    }

    /** Returns the group's members as reported by its leader. */
    private static List<String> members(LocalCluster cluster, String name) {
        return cluster.running().stream()
                .flatMap(node -> cluster.raftNode(node).pong().led().stream())
                .filter(led -> led.group().equals(name))
                .flatMap(led -> led.peers().stream())
                .map(PeerDirectory::nodeOf)
                .distinct()
                .sorted()
                .toList();
    }

    /** A fourth node joins; returns one of the earlier nodes that has left a group. */
    private String grow(LocalCluster cluster) {
        count(cluster);
        cluster.join("n4");
        awaitStanding(cluster, "n4", MembershipState.VOTER);
        awaitEven(cluster);
        return cluster.running().stream()
                .filter(node -> absences(cluster, node) > 0)
                .findFirst()
                .orElseThrow();
    }

    /** Increments the counter in each group through each node. */
    private void count(LocalCluster cluster) {
        for (var node : cluster.running()) {
            for (int number = 0; number < GROUPS; number++) {
                counted[number]++;
                assertThat(add(cluster.group(node, number))).as(node).isEqualTo(new Added(counted[number]));
            }
        }
    }

    private Object add(DataGroup group) {
        var request = new Request(new IdempotencyKey("", "k" + keys++), 1, null, new Add(COUNTER, 1, NOTE));
        return group.submit(request).result();
    }

    private void areServedEverywhere(LocalCluster cluster) {
        for (var node : cluster.running()) {
            for (int number = 0; number < GROUPS; number++) {
                assertThat(cluster.group(node, number).ask(new ValueOf(COUNTER)))
                        .as(node)
                        .isEqualTo(new Value(counted[number]));
            }
        }
    }

    private static void awaitStanding(LocalCluster cluster, String node, MembershipState membershipState) {
        Eventually.until(
                () -> cluster.leader().view().nodes().stream()
                        .anyMatch(one -> one.member().node().equals(node) && one.standing() == membershipState),
                () -> cluster.leader().view().nodes().toString());
    }

    private void retire(LocalCluster cluster, String node) {
        var request = new Request(new IdempotencyKey("", "k" + keys++), 1, null, new Retire(node, Cause.REQUESTED));
        Eventually.until(
                () -> {
                    try {
                        cluster.leader().submit(request);
                        return true;
                    } catch (ClusterException e) {
                        return false;
                    }
                },
                () -> node + " is not let go");
    }
}
