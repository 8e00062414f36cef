package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.StorageRefusedException;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** A cluster grows from one node. */
@Timeout(180)
@Slow
@Concurrent
class SoleFounderTest {

    @TempDir
    private Path root;

    @Test
    void founderAdmitsVotersOnlyOnceItCannotFoundASecondCluster() throws Exception {
        try (var cluster = LocalCluster.open(root, 1, 1)) {
            cluster.prepareGrowth("n2", "n3");
            cluster.startAsFounded("n1");
            cluster.awaitReady("n1");
            var original = cluster.raftNode("n1").clusterId();
            var remedy = "holdfast.cluster.join=" + cluster.address("n2") + "," + cluster.address("n3");

            List.of("n2", "n3").forEach(cluster::join);
            var membership = cluster.raftNode("n1").clusterMembership();
            Eventually.until(() -> cluster.node("n2").isSpare()
                    && cluster.node("n3").isSpare()
                    && membership.conflicts().findings().toString().contains(remedy));
            assertThat(membership.nodeRegistry().currentVoters()).containsExactly("n1");

            cluster.stop("n1");
            cluster.start("n1");
            stopFounder(cluster);
            assertThatThrownBy(() -> cluster.startAsFounded("n1"))
                    .isInstanceOf(ConfigurationRefusedException.class)
                    .hasMessageContainingAll("holdfast.cluster.join=", cluster.address("n2"), cluster.address("n3"));

            List.of("n2", "n3").forEach(cluster::stop);
            cluster.wipe("n1");
            cluster.start("n1");
            Eventually.until(() -> cluster.raftNode("n1").waitsFor().startsWith("no member of cluster test responds"));
            List.of("n2", "n3").forEach(cluster::join);
            cluster.awaitReady("n1");
            assertThat(cluster.raftNode("n1").clusterId()).isEqualTo(original);
        }
    }

    /** This test and the next two restore the founder's configuration from before the growth. */
    @Test
    void emptyFounderFormsNoSecondClusterWhileTheOtherVotersRun() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            cluster.grow("n2", "n3");
            var original = cluster.raftNode("n1").clusterId();
            stopFounder(cluster);
            cluster.wipe("n1");

            cluster.startAsFounded("n1");
            cluster.awaitReady("n1");

            assertThat(cluster.raftNode("n1").clusterId()).isEqualTo(original);
            assertThat(cluster.exitCode("n1")).isNull();
        }
    }

    @Test
    void founderWithADiskFromBeforeTheGrowthStops() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            cluster.stop("n1");
            FileSystemUtils.copyRecursively(cluster.data("n1"), root.resolve("alone"));
            cluster.start("n1");
            cluster.grow("n2", "n3");
            cluster.stop("n1");
            cluster.wipe("n1");
            FileSystemUtils.copyRecursively(root.resolve("alone"), cluster.data("n1"));

            cluster.startAsFounded("n1");

            awaitExit(cluster, StorageRefusedException.EXIT_CODE);
        }
    }

    /** While the other voters are down, nothing tells an empty founder that its cluster exists. */
    @Test
    void secondClusterStopsForGoodWhenTheOtherVotersReturn() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            cluster.grow("n2", "n3");
            var original = cluster.raftNode("n1").clusterId();

            stopFounder(cluster);
            cluster.stop("n2");
            cluster.stop("n3");
            cluster.wipe("n1");
            cluster.startAsFounded("n1");
            cluster.awaitReady("n1");
            assertThat(cluster.raftNode("n1").clusterId()).isNotEqualTo(original);
            cluster.join("n2");
            cluster.join("n3");
            awaitExit(cluster, ConfigurationRefusedException.EXIT_CODE);
            assertThatThrownBy(() -> cluster.start("n1"))
                    .hasMessageContainingAll("has founded a second cluster", "holdfast.cluster.join=");

            cluster.awaitLeader();
            cluster.wipe("n1");
            cluster.start("n1");
            cluster.awaitReady("n1");
            assertThat(cluster.raftNode("n1").clusterId()).isEqualTo(original);
        }
    }

    @Test
    void onlyANoticeForThisNodePreventsFounding() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0)) {
            cluster.prepare((_, node) -> {
                        var guard = node.clusterMembership().founderGuard();
                        var address = node.self().address();
                        assertThat(List.of(
                                        notice("other", "n1", address),
                                        notice("test", "n2", address),
                                        notice("test", "n1", "localhost:1")))
                                .map(guard::receive)
                                .hasOnlyElementsOfType(PeerResponse.Declined.class);
                        guard.receive(notice("test", "n1", address));
                    })
                    .start("n1");

            Eventually.until(() -> cluster.raftNode("n1").waitsFor().startsWith("no member of cluster test responds"));
        }
    }

    private static PeerRequest.ClusterNotice notice(String cluster, String node, String address) {
        return new PeerRequest.ClusterNotice(cluster, "id", node, address, "127.0.0.1:" + Ports.free(), false);
    }

    private static void stopFounder(LocalCluster cluster) {
        cluster.awaitSettledMembers();
        cluster.stop("n1");
        cluster.awaitLeader();
    }

    private static void awaitExit(LocalCluster cluster, int code) {
        Eventually.until(() -> cluster.exitCode("n1") != null, "n1 is still running");
        assertThat(cluster.exitCode("n1")).isEqualTo(code);
        cluster.stop("n1");
    }
}
