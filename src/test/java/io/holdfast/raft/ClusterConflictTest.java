package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.nodes.NodeCommand;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters meet under one list of members. Each test also follows the remedy in the error. */
@Slow
@Concurrent
@Timeout(300)
class ClusterConflictTest {

    @TempDir
    private Path root;

    @Test
    void onlyOneOfTheNodesThatOnceRanAloneServes() throws IOException {
        try (var cluster = LocalCluster.open(root, 3, 0)) {
            List.of("n1", "n2", "n3").forEach(cluster::startAlone);
            cluster.running().forEach(cluster::awaitReady);
            cluster.crash(cluster.running());

            cluster.start("n1");
            assertRefused(cluster, "n2", "has founded a second cluster");
            assertRefused(cluster, "n3", "has founded a second cluster");
            assertThat(errors(cluster, "n1"))
                    .hasSize(2)
                    .allMatch(error -> error.contains("belongs to another cluster"));

            cluster.stop("n1");
            assertRefused(cluster, "n2", "stop all nodes of that cluster");
            Files.delete(cluster.data("n2").resolve("second-cluster"));
            cluster.start("n2");
            assertRefused(cluster, "n1", "holdfast.cluster.discover=" + cluster.address("n2"));
            cluster.discover("n2");
            assertRejoin(cluster, "n2", "n1", "n3");
        }
    }

    @Test
    void nodeThatOnceRanAloneDoesNotServeBesideTheClusterThatItShouldJoin() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            cluster.startAlone("n2");
            cluster.awaitReady("n2");
            cluster.stop("n2");

            assertThatThrownBy(() -> cluster.join("n2")).hasMessageContaining("has founded a second cluster");
            assertRejoin(cluster, "n1", "n2");
        }
    }

    @Test
    void removedFounderRejoinsWithAnEmptyDisk() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            cluster.grow("n2", "n3");
            cluster.awaitSettledMembers();
            Eventually.until(() ->
                    cluster.raftNode("n2").clusterMembership().nodeRegistry().row("n1") != null);
            cluster.submit(new NodeCommand.Retire("n1", NodeCommand.Cause.REQUESTED));
            Eventually.until(() -> cluster.raftNode("n1").group() == null, "n1 is not removed");
            cluster.stop("n1");

            assertRejoin(cluster, "n2", "n1");
        }
    }

    @Test
    void restoredClusterPrevailsOverTheOldDisks() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            cluster.grow("n2", "n3");
            var original = cluster.raftNode("n1").clusterId();
            var backup = root.resolve("backup.tar");
            try (var archive = LocalCluster.acrossElections(
                            () -> cluster.raftNode("n1").backup().take(System::currentTimeMillis));
                    var out = Files.newOutputStream(backup)) {
                archive.writeTo(out);
            }
            cluster.crash(cluster.running());
            cluster.wipe("n1");
            cluster.restoring(backup).start("n1");
            cluster.awaitReady("n1");

            assertRefused(cluster, "n2", "n1 has restored its backup");
            var noticeOfEarlierVersion = new PeerRequest.ClusterNotice(
                    "test", original, "n1", cluster.address("n1"), cluster.address("n3"), true);
            cluster.raftNode("n1").clusterMembership().founderGuard().receive(noticeOfEarlierVersion);
            assertThat(errors(cluster, "n1")).anyMatch(error -> error.contains("is still serving"));

            cluster.stop("n1");
            cluster.restoring(null).restart("n3");
            cluster.start("n1");
            Eventually.until(() -> cluster.exitCode("n3") != null, "the old node is still running");
            assertThat(cluster.exitCode("n3")).isEqualTo(ConfigurationRefusedException.EXIT_CODE);
            cluster.stop("n3");
            assertRejoin(cluster, "n1", "n2", "n3");
        }
    }

    @Test
    void strangerWithTheSameNamesDoesNotStopSeveralVoters() throws IOException {
        try (var cluster = LocalCluster.open(root, 3, 0).startAll();
                var stranger = LocalCluster.open(root.resolve("stranger"), 1, 0)) {
            cluster.stop("n1");
            stranger.move("n1", cluster.address("n1")).startAll();
            cluster.stop("n2");
            cluster.start("n2");

            Eventually.until(() ->
                    !errors(cluster, "n2").isEmpty() && !errors(cluster, "n3").isEmpty());
            new CountedWrites(cluster).assertServes("n2", LocalCluster.COORDINATION);
            assertThat(cluster.running())
                    .allMatch(node -> cluster.raftNode(node).refusal() == null);
        }
    }

    private static void assertRefused(LocalCluster cluster, String node, String reason) {
        assertThatThrownBy(() -> cluster.restart(node)).hasMessageContaining(reason);
    }

    private static void assertRejoin(LocalCluster cluster, String survivor, String... others) throws IOException {
        for (var node : others) {
            cluster.wipe(node);
            cluster.restart(node);
            cluster.awaitReady(node);
            assertThat(cluster.raftNode(node).clusterId())
                    .isEqualTo(cluster.raftNode(survivor).clusterId());
        }
        Eventually.until(() -> errors(cluster, survivor).isEmpty(), "the conflict is still reported");
        assertThat(cluster.exitCode(survivor)).isNull();
    }

    private static List<String> errors(LocalCluster cluster, String node) {
        return cluster.raftNode(node).clusterMembership().conflicts().errors();
    }
}
