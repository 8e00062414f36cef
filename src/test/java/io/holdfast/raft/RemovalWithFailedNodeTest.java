package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.cluster.MembershipState;
import io.holdfast.nodes.NodeCommand.Cause;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeResult;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the removal of a node that shares its groups with a dead or unreachable one. */
@Slow
@Concurrent
class RemovalWithFailedNodeTest {

    @TempDir
    private Path data;

    @Test
    void aFourthVoterTakesOverTheReplicaAndTheDeadNodeIsRemovedAfterwards() throws IOException {
        try (var cluster = LocalCluster.open(data, 4, 1).replicas(3).startAll()) {
            Eventually.until(
                    () -> dataMembers(cluster).size() == 3,
                    () -> cluster.leader().view().toString());
            var dead = dataMembers(cluster).get(0);
            var leaving = dataMembers(cluster).get(1);
            var writes = new CountedWrites(cluster);
            writes.write(dead, 0);

            failAndRetire(cluster, dead, leaving);
            awaitStanding(cluster, leaving, MembershipState.REMOVED);
            cluster.stop(leaving);
            retire(cluster, dead);
            awaitStanding(cluster, dead, MembershipState.REMOVED);

            awaitDataMembers(cluster, cluster.running());
            cluster.running().forEach(node -> writes.assertServes(node, 0));
        }
    }

    @Test
    void aNewNodeJoinsDuringTheRemovalEvenIfAllVoterPositionsAreTaken() throws IOException {
        try (var cluster = threeVoters()) {
            var writes = new CountedWrites(cluster);
            writes.write("n1", 0);

            failAndRetire(cluster, "n1", "n2");
            cluster.join("n4");

            awaitStanding(cluster, "n2", MembershipState.REMOVED);
            cluster.stop("n2");
            awaitDataMembers(cluster, List.of("n1", "n3", "n4"));
            cluster.running().forEach(node -> writes.assertServes(node, 0));
        }
    }

    @Test
    void theDeadNodeRejoinsWithAnEmptyDiskDuringTheRemoval() throws IOException {
        try (var cluster = threeVoters()) {
            var writes = new CountedWrites(cluster);
            writes.write("n1", 0);

            failAndRetire(cluster, "n1", "n2");
            cluster.wipe("n1");
            cluster.start("n1");

            awaitStanding(cluster, "n2", MembershipState.REMOVED);
            cluster.stop("n2");
            cluster.awaitReady("n1");
            awaitDataMembers(cluster, List.of("n1", "n3"));
            cluster.running().forEach(node -> writes.assertServes(node, 0));
        }
    }

    @Test
    void aRemovalThatStartsBeforeABlockedLinkIsDetectedKeepsTheMajority() throws IOException {
        try (var cluster = threeVoters()) {
            cluster.awaitRegistered();
            cluster.transferLeadership(LocalCluster.COORDINATION, "n1");
            cluster.transferLeadership(0, "n1");

            cluster.block("n1", "n3", PeerLinks.Filter.DROP);
            cluster.block("n2", "n3", PeerLinks.Filter.DROP);
            retire(cluster, "n2");
            cluster.join("n4");

            awaitStanding(cluster, "n2", MembershipState.REMOVED);
            cluster.crash(List.of("n2", "n3"));
            var writes = new CountedWrites(cluster);
            AvailabilityHistory.GROUPS.forEach(group -> writes.assertServes("n4", group));
        }
    }

    @Test
    void aRemovalAlsoAppliesToAnEmptyDiskThatIsAlreadyWaitingToJoin() throws IOException {
        try (var cluster = threeVoters()) {
            cluster.awaitRegistered();
            cluster.crash(List.of("n3"));
            cluster.wipe("n3");
            // A leader admits no node that it cannot reach.
            cluster.running().forEach(node -> cluster.block(node, "n3", PeerLinks.Filter.REJECT));
            cluster.start("n3");
            var waiting = cluster.raftNode("n3");
            Eventually.until(() -> waiting.clusterMembership().nodeRegistry().row("n3") != null, waiting::absence);

            retire(cluster, "n3");
            awaitStanding(cluster, "n3", MembershipState.REMOVED);
            cluster.heal("n3");

            Eventually.until(() -> waiting.absence().contains("was removed"), waiting::absence);
            assertThat(cluster.standing("n3")).isEqualTo(MembershipState.REMOVED);
        }
    }

    /** The coordination group waits for the required peers. Otherwise their node would stop, and strand the data group. */
    @Test
    void aPeerIsRequiredWhileItsRemovalFromADataGroupIsUnfinished() throws IOException {
        try (var cluster = threeVoters()) {
            cluster.awaitSettledMembers();
            cluster.crash(List.of("n1"));

            var leader = LocalCluster.awaitValue(() -> startRemovalOfFollower(cluster), () -> "no removal has started");

            var replica = cluster.replica(leader, 0).division();
            assertThat(NodeRegistry.peers(replica)).containsExactlyInAnyOrder("n1", leader);
            assertThat(NodeRegistry.requiredPeers(replica)).containsExactlyInAnyOrder("n1", "n2", "n3");
        }
    }

    /** Bypasses the safety checks, so that the change cannot commit. Returns the leader if it has appended the change. */
    private static Optional<String> startRemovalOfFollower(LocalCluster cluster) {
        var leader = cluster.awaitLeader(0);
        var replica = cluster.replica(leader, 0);
        var unused = catchThrowable(() -> replica.removePeers(cluster.others(leader)::contains, () -> true));
        return Optional.of(leader)
                .filter(_ ->
                        !replica.division().getRaftConf().getPreviousPeers().isEmpty());
    }

    private LocalCluster threeVoters() throws IOException {
        return LocalCluster.open(data, 3, 1)
                .replicas(3)
                .voters(3, Duration.ZERO)
                .startAll();
    }

    private static void failAndRetire(LocalCluster cluster, String dead, String leaving) {
        cluster.awaitRegistered();
        cluster.crash(List.of(dead));
        retire(cluster, leaving);
    }

    private static void retire(LocalCluster cluster, String node) {
        assertThat(cluster.submit(new Retire(node, Cause.REQUESTED))).isInstanceOf(NodeResult.Retiring.class);
    }

    private static List<String> dataMembers(LocalCluster cluster) {
        return cluster.leader().view().members().get(LocalGroups.dataGroup(0));
    }

    private static void awaitDataMembers(LocalCluster cluster, List<String> nodes) {
        Eventually.until(
                () -> dataMembers(cluster).equals(nodes),
                () -> cluster.leader().view().toString());
    }

    private static void awaitStanding(LocalCluster cluster, String node, MembershipState standing) {
        Eventually.until(
                () -> cluster.standing(node) == standing,
                () -> cluster.leader().view().toString());
    }
}
