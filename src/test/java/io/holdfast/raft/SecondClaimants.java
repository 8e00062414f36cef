package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** Starts a second node under the name of a running one. It must exit, and leave the first one undisturbed. */
final class SecondClaimants {

    private final LocalCluster cluster;

    SecondClaimants(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** The second node has an empty disk and another address. */
    void startNamesake(String node, Path root) throws IOException {
        try (var second = cluster.twin(root).move(node, freeAddress())) {
            assertRefused(second, node, () -> second.joinAgain(node));
        }
    }

    /**
     * Copies the disk of a stopped node, starts the node, and then the copy.
     *
     * @param hasMoved whether the node gets a new address, and leaves its previous one to the copy
     */
    void startWithCopy(String node, Path root, boolean hasMoved) throws IOException {
        try (var second = cluster.twin(root)) {
            FileSystemUtils.copyRecursively(cluster.data(node), second.data(node));
            (hasMoved ? cluster : second).move(node, freeAddress());
            cluster.restart(node);
            cluster.awaitReady(node);
            cluster.awaitContact();
            assertRefused(second, node, () -> second.restart(node));
        }
    }

    private void assertRefused(LocalCluster second, String node, Runnable start) {
        var peer = cluster.raftNode(node).coordination().peer();
        try {
            start.run();
            Eventually.until(
                    () -> second.exitCode(node) != null || cluster.exitCode(node) != null,
                    () -> "the second " + node + " keeps running: "
                            + second.node(node).view());
            assertThat(cluster.exitCode(node))
                    .as("exit code of the first %s", node)
                    .isNull();
            assertThat(second.exitCode(node))
                    .as("exit code of the second %s", node)
                    .isEqualTo(ConfigurationRefusedException.EXIT_CODE);
            second.crash(List.of(node));
        } catch (ConfigurationRefusedException e) {
            assertThat(e).hasMessageContaining(cluster.address(node));
        }
        for (var other : cluster.running()) {
            assertThat(cluster.raftNode(other)
                            .clusterMembership()
                            .nodeRegistry()
                            .currentVoters())
                    .as("voters according to %s", other)
                    .contains(peer);
        }
        cluster.awaitContact();
    }

    private static String freeAddress() {
        return "127.0.0.1:" + Ports.free();
    }
}
