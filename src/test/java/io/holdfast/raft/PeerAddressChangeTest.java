package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.FaultTolerance;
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

@Slow
@Concurrent
@Timeout(300)
class PeerAddressChangeTest {

    @TempDir
    private Path root;

    /** The registry and the Raft configurations have only addresses at which no node listens. */
    @Test
    void majorityServesAfterAllAddressesHaveChanged() throws IOException {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            var writes = new CountedWrites(cluster);
            writes.write("n1", 0);
            var nodes = cluster.running();
            Eventually.until(() -> nodes.stream()
                    .allMatch(node -> cluster.raftNode(node)
                                    .clusterMembership()
                                    .nodeRegistry()
                                    .rows()
                                    .size()
                            == 3));
            nodes.forEach(cluster::stop);

            nodes.forEach(node -> cluster.move(node, "127.0.0.1:" + Ports.free()));
            List.of("n1", "n3").forEach(cluster::start);

            writes.assertServes("n1", LocalCluster.COORDINATION);
            writes.assertServes("n3", 0);
        }
    }

    /** The leader and the moved follower each know only the other's old address. */
    @Test
    void twoNodesThatHaveMovedFindEachOtherThroughAThird() throws IOException {
        try (var cluster = LocalCluster.open(root, 1, 0).startAll()) {
            cluster.grow("n2", "n3");
            cluster.awaitContact();
            cluster.stop("n2");
            cluster.stop("n3");
            cluster.move("n3", "127.0.0.1:" + Ports.free()).restart("n3");
            cluster.awaitReady("n3");
            cluster.transferLeadership(LocalCluster.COORDINATION, "n3");

            cluster.move("n2", "127.0.0.1:" + Ports.free()).restart("n2");

            cluster.awaitReady("n2");
            cluster.awaitContact();
        }
    }

    @Test
    void nodeThatAnswersPingsButReceivesNoEntriesDoesNotCount() throws IOException {
        try (var cluster = LocalCluster.open(root, 3, 1).startAll()) {
            var leader = cluster.awaitLeader(0);
            var follower = cluster.others(leader).getFirst();
            var trust = cluster.replica(follower, 0).state().trust();

            trust.awaitNodes(true);

            Eventually.until(() -> tolerance(cluster, leader)
                    .warnings()
                    .toString()
                    .contains("no leader of data-0 reaches " + follower));
            assertThat(tolerance(cluster, leader).nodes()).isZero();
            trust.awaitNodes(false);
            Eventually.until(() -> tolerance(cluster, leader).nodes() == 1);
        }
    }

    private static FaultTolerance tolerance(LocalCluster cluster, String node) {
        return FaultTolerance.of(cluster.node(node).view(), List.of());
    }
}
