package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.RaftGroupView;
import io.holdfast.testing.Slow;
import io.holdfast.testing.Speed;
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
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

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

    /**
     * Ratis' own heartbeat interval is half the timeout, so contact would lapse in every period of that length. A pause
     * of the process interrupts only one such period.
     */
    @Test
    void nodesOfAnIdleClusterStayInContact() throws InterruptedException {
        long begun = System.nanoTime();
        var inContact = Duration.ZERO;
        while (inContact.compareTo(TIMEOUT_MIN.dividedBy(2)) < 0) {
            assertThat(since(begun)).as("time without lasting contact").isLessThan(Duration.ofMinutes(1));
            inContact = areInContact() ? inContact.plusMillis(100) : Duration.ZERO;
            Thread.sleep(100);
        }
    }

    private static boolean areInContact() {
        var leader = cluster.awaitLeader();
        return cluster.node(leader).view().coordination().peers().stream()
                        .allMatch(peer -> peer.lastContactMillis() >= 0 && peer.lastContactMillis() < 2_000)
                && cluster.others(leader).stream()
                        .flatMap(follower -> cluster.node(follower).view().groups().stream())
                        .noneMatch(RaftGroupView::isCutOff);
    }

    @Test
    @Order(1)
    @Speed
    @ResourceLock(Resources.GLOBAL)
    void aNodeThatLostItsDiskCatchesUpQuicklyFromTheLog() throws IOException {
        assertThat(timeToRejoin()).isLessThan(TIMEOUT_MAX);
    }

    @Test
    @Order(2)
    @Speed
    @ResourceLock(Resources.GLOBAL)
    void aNodeThatLostItsDiskCatchesUpQuicklyFromSnapshots() throws IOException {
        for (var node : cluster.running()) {
            LocalCluster.acrossElections(() -> cluster.raftNode(node).backup().take(System::currentTimeMillis))
                    .close();
        }

        assertThat(timeToRejoin()).isLessThan(TIMEOUT_MAX);
    }

    private static Duration timeToRejoin() throws IOException {
        // Replacing the leader of either group may take an election timeout.
        var dataLeader = cluster.awaitLeader(0);
        var follower = cluster.followers().stream()
                .filter(node -> !node.equals(dataLeader))
                .findFirst()
                .orElseThrow();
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
