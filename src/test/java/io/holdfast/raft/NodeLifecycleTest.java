package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeLifecycleTest {

    /** Ratis closes itself after a pause of a minute, and its logs then refuse to be read. */
    @Test
    void nodeExitsWhenItsRaftServerHasClosed(@TempDir Path root) throws IOException {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            cluster.awaitLeader();
            var follower = cluster.followers().getFirst();
            var node = cluster.raftNode(follower);
            var log = node.group().division().getRaftLog();
            Eventually.until(() -> log.getLastCommittedIndex() > 0);

            log.close();
            node.ratisServer().close();

            Eventually.until(() -> cluster.exitCode(follower) != null);
            assertThat(cluster.exitCode(follower)).isEqualTo(NodeLifecycle.RAFT_STOPPED);
        }
    }
}
