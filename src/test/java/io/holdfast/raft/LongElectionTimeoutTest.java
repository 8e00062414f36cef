package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.PeerState;
import io.holdfast.cluster.PeerView;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A long election timeout determines when a silent leader is replaced. Nothing else takes longer because of it. */
@Timeout(120)
@TestMethodOrder(OrderAnnotation.class)
@Slow
class LongElectionTimeoutTest {

    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(6);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(12);

    private static LocalCluster cluster;

    @BeforeAll
    static void open(@TempDir Path root) throws IOException {
        cluster = LocalCluster.open(root, 3, 1)
                .electingAfter(TIMEOUT_MIN, TIMEOUT_MAX)
                .startAll();
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @Test
    void nodesOfAnIdleClusterStayInContact() throws InterruptedException {
        long begun = System.nanoTime();
        while (since(begun).compareTo(TIMEOUT_MIN.dividedBy(2)) < 0) {
            assertThat(cluster.leader().view().groups().getFirst().peers())
                    .extracting(PeerView::state)
                    .containsOnly(PeerState.ALIVE);
            for (var follower : cluster.followers()) {
                assertThat(cluster.node(follower).view().groups()).noneMatch(RaftGroupView::isCutOff);
            }
            Thread.sleep(100);
        }
    }

    @Test
    @Order(1)
    void aNodeThatLostItsDiskCatchesUpQuicklyFromTheLog() throws IOException {
        assertThat(timeToRejoin()).isLessThan(TIMEOUT_MAX);
    }

    @Test
    @Order(2)
    void aNodeThatLostItsDiskCatchesUpQuicklyFromSnapshots() throws IOException {
        cluster.running().forEach(node -> cluster.raftNode(node).backup().take().close());

        assertThat(timeToRejoin()).isLessThan(TIMEOUT_MAX);
    }

    private static Duration timeToRejoin() throws IOException {
        var follower = cluster.followers().getFirst();
        cluster.stop(follower);
        cluster.wipe(follower);
        long begun = System.nanoTime();
        cluster.start(follower);
        cluster.awaitReady(follower);
        return since(begun);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
