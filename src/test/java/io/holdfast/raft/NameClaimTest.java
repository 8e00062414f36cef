package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.nodes.NodeCommand;
import io.holdfast.raft.PeerLinks.Filter;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.peer.GreetingMessage;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** A second process claims the name of a running node. */
@Slow
@Concurrent
@Timeout(300)
class NameClaimTest {

    @TempDir
    private Path root;

    @Test
    void namesakeOfAnyNodeIsRefusedAndJoinsUnderAnotherName() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 1).startAll();
                var others = beside(cluster)) {
            assertNamesakeIsRefused(cluster, others, "n1");
            cluster.grow("n2", "n3");
            cluster.awaitSettledMembers();
            assertNamesakeIsRefused(cluster, others, cluster.followers().getFirst());
            assertNamesakeIsRefused(cluster, others, cluster.awaitLeader());
            assertThat(cluster.raftNode("n1").coordination().peer()).isEqualTo("n1");

            FileSystemUtils.copyRecursively(others.data("n1"), others.data("n4"));
            others.grow("n4");
        }
    }

    @Test
    void oldMachineOfAMovedNodeIsRefusedUntilTheNewOneStops() throws IOException {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll();
                var copies = beside(cluster)) {
            moveWithACopy(cluster, copies);
            copies.start("n3");
            copies.awaitReady("n3");

            assertThatThrownBy(() -> cluster.start("n3"))
                    .isInstanceOf(ConfigurationRefusedException.class)
                    .hasMessageContaining("n3 is already running at " + copies.address("n3"));
            assertThat(cluster.raftNode("n1").clusterMembership().conflicts().errors())
                    .anyMatch(error -> error.contains("a second process at " + cluster.address("n3")));
            assertThat(copies.exitCode("n3")).isNull();

            copies.stop("n3");
            cluster.start("n3");
            cluster.awaitReady("n3");
        }
    }

    /** The copy passes its check because it reaches no other node when it starts. */
    @Test
    void runningCopyExitsWhenItsLinksAreRepaired() throws IOException {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll();
                var copies = beside(cluster)) {
            // Entries that n3 acknowledges after it was copied would also make the copy exit, as an outdated disk.
            cluster.awaitRegistered();
            cluster.transferLeadership(LocalCluster.COORDINATION, "n1");
            cluster.transferLeadership(0, "n1");
            moveWithACopy(cluster, copies);
            cluster.start("n3");
            cluster.awaitReady("n3");
            copies.block("n3", "n1", Filter.REJECT);
            copies.block("n3", "n2", Filter.REJECT);
            copies.start("n3");

            copies.heal("n3");

            Eventually.until(() -> copies.exitCode("n3") != null, "the copy is still running");
            assertThat(copies.exitCode("n3")).isEqualTo(ConfigurationRefusedException.EXIT_CODE);
            copies.stop("n3");
            cluster.awaitReady("n3");
            assertThat(cluster.exitCode("n3")).isNull();
        }
    }

    /** The followers give the name to the copy, so the leader of the coordination group rejects nobody. */
    @Test
    void oneProcessExitsIfTheRejectedOneLeads() throws IOException {
        try (var cluster = LocalCluster.open(root, 3, 0).startAll();
                var copies = LocalCluster.open(root.resolve("beside"), 0, 0).members(cluster)) {
            moveWithACopy(cluster, copies);
            cluster.start("n3");
            copies.block("n3", "n1", Filter.REJECT);
            copies.block("n3", "n2", Filter.REJECT);
            copies.start("n3");
            cluster.awaitContact();
            cluster.transferLeadership(LocalCluster.COORDINATION, "n3");
            var claim = greetingOf(copies.raftNode("n3"));

            for (var follower : List.of("n1", "n2")) {
                var greetings = cluster.raftNode(follower).clusterMembership().greetings();
                cluster.block(follower, "n3", Filter.DROP);
                Eventually.until(() -> greetings.answer(claim) instanceof PeerResponse.Greeted, "the copy is rejected");
            }
            cluster.heal("n3");

            Eventually.until(() -> cluster.exitCode("n3") != null || copies.exitCode("n3") != null, "both are running");
            assertThat(Stream.of(cluster, copies).map(one -> one.exitCode("n3")))
                    .containsExactlyInAnyOrder(null, ConfigurationRefusedException.EXIT_CODE);
        }
    }

    /** A newcomer of the latest release asks for admission without having claimed its name. */
    @Test
    void leaderDoesNotRemoveItselfForANamesake() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            var address = cluster.address("n1");
            var namesake = new NodeCommand.Enlist("n1", "n1.other", address, "http://" + address, "http://" + address);

            var response = cluster.raftNode("n1")
                    .group()
                    .admitPeer(new PeerRequest.Admit("coordination", namesake, PeerRequest.Part.NOTHING, 0));

            assertThat(response.toString()).contains("a second node with the same name is refused");
        }
    }

    @Test
    void greetingOfAnOutdatedReleaseIsDeclinedWithTheRemedy() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            var node = cluster.raftNode("n1");
            var earlier = new GreetingMessage(
                    "test",
                    node.clusterId(),
                    "",
                    "n2",
                    "127.0.0.1:1",
                    List.of(),
                    List.of(),
                    null,
                    false,
                    List.of(),
                    null,
                    0);

            var response =
                    (PeerResponse.Declined) node.clusterMembership().greetings().answer(earlier);

            assertThat(response.reason()).contains("Stop all nodes, and start them with this version");
        }
    }

    /** Nodes with the settings of the cluster, but data directories of their own. */
    private LocalCluster beside(LocalCluster cluster) throws IOException {
        return LocalCluster.open(root.resolve("beside"), 0, 1).members(cluster);
    }

    private static GreetingMessage greetingOf(TestNode node) {
        var probe = new GreetingMessage(
                "test",
                node.clusterId(),
                "",
                "n1",
                "127.0.0.1:1",
                List.of(),
                List.of(),
                "probe",
                true,
                List.of(),
                null,
                0);
        return ((PeerResponse.Greeted) node.clusterMembership().greetings().answer(probe)).own();
    }

    private static void moveWithACopy(LocalCluster cluster, LocalCluster copies) throws IOException {
        cluster.awaitContact();
        cluster.stop("n3");
        FileSystemUtils.copyRecursively(cluster.data("n3"), copies.data("n3"));
        copies.move("n3", "127.0.0.1:" + Ports.free());
    }

    private static void assertNamesakeIsRefused(LocalCluster cluster, LocalCluster others, String name) {
        others.join(name);

        Eventually.until(() -> others.exitCode(name) != null, "the namesake is still running");
        assertThat(others.exitCode(name)).isEqualTo(ConfigurationRefusedException.EXIT_CODE);
        assertThat(others.raftNode(name).refusal()).contains("already running at " + cluster.address(name));
        others.stop(name);
        assertThat(cluster.running()).allMatch(node -> cluster.exitCode(node) == null);
    }
}
