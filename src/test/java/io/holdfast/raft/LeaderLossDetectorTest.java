package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.group.LeaderLossDetector;
import io.holdfast.raft.peer.PeerResponse.LeaderLoss;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import io.holdfast.testing.Speed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

@Timeout(120)
@Slow
@Concurrent
class LeaderLossDetectorTest {

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(8);

    @TempDir
    private Path root;

    /** With this timeout, only the broken connection can trigger an election. */
    @Test
    @Speed
    @ResourceLock(Resources.GLOBAL)
    void aFollowerReplacesALeaderWhoseProcessHasEnded() throws IOException {
        try (var cluster = new LocalCluster(root, 3)
                .electingAfter(ELECTION_TIMEOUT, ELECTION_TIMEOUT.plusSeconds(1))
                .startAll()) {
            // Only a connection that has carried a response is reported as broken.
            cluster.awaitContact();
            var before = cluster.awaitLeader();
            long begun = System.nanoTime();

            cluster.stop(before);

            cluster.awaitLeader();
            // The election timeout counts from the last heartbeat, and there are four a second.
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(ELECTION_TIMEOUT.minusSeconds(1));
        }
    }

    /** As in the loss of a zone: the others defer to a follower that then fails before it starts the election. */
    @Test
    @Speed
    @ResourceLock(Resources.GLOBAL)
    void anotherFollowerTakesOverIfTheChosenCandidateAlsoFails() throws Exception {
        try (var cluster = new LocalCluster(root, 5)
                .electingAfter(ELECTION_TIMEOUT, ELECTION_TIMEOUT.plusSeconds(1))
                .startAll()) {
            cluster.awaitContact();
            var leader = cluster.awaitLeader();
            var chosen = Collections.max(cluster.others(leader));
            cluster.raftNode(chosen).parts().peers.clients().onDisconnect(_ -> {});

            long begun = System.nanoTime();
            cluster.stop(leader);
            Thread.sleep(Duration.ofMillis(300));
            cluster.stop(chosen);
            cluster.awaitLeader();

            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(ELECTION_TIMEOUT.minusSeconds(1));
        }
    }

    @Test
    void aReplicaThatClosesDuringAProbeReportsNoLossAndStartsNoElection() throws IOException {
        try (var cluster = new LocalCluster(root, 1).startAll()) {
            var name = cluster.awaitLeader();
            var node = cluster.raftNode(name);
            var group = node.group();
            var division = group.division();
            var server = node.parts().local.server();
            long term = division.getInfo().getCurrentTerm();
            var detector =
                    new LeaderLossDetector(node::groups, node.parts().peers.clients(), () -> {
                        cluster.stop(name);
                        return new Socket();
                    });

            var report = detector.probe(group, division.getId().toString());
            server.standForElection(division, division.getId(), term);

            assertThat(cluster.running()).isEmpty();
            assertThat(report.isLost()).isFalse();
            assertThat(division.getInfo().getCurrentTerm()).isEqualTo(term);
        }
    }

    @Test
    void aProcessCountsAsDeadIfItsPortRefusesOrClosesTheConnection() throws Exception {
        String address;
        Thread proxy;
        try (var listener = new ServerSocket(Ports.free(), 5, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + listener.getLocalPort();
            assertThat(LeaderLossDetector.isGone(address, new RoundTrips(), Socket::new))
                    .as("it accepts")
                    .isFalse();
            proxy = Thread.ofVirtual().start(() -> {
                try {
                    while (true) {
                        listener.accept().close();
                    }
                } catch (IOException _) {
                    // The listener is closed.
                }
            });
            // A probe waits only briefly for the connection to end.
            Eventually.until(
                    () -> LeaderLossDetector.isGone(address, new RoundTrips(), Socket::new),
                    "a closed connection is not recognised");
        }
        proxy.join();
        assertThat(LeaderLossDetector.isGone(address, new RoundTrips(), Socket::new))
                .as("it refuses")
                .isTrue();
    }

    /** Like a name with an underscore, this form of the loopback address is not a valid URI host. */
    @Test
    void anyHostThatResolvesIsProbed() {
        assertThat(LeaderLossDetector.isGone("127.1:" + Ports.free(), new RoundTrips(), Socket::new))
                .isTrue();
    }

    @Test
    void exactlyOneOfTwoFollowersBecomesACandidate() {
        var positions = List.of(
                new LeaderLoss("n1", true, 3, 10),
                new LeaderLoss("n2", true, 3, 10),
                new LeaderLoss("n3", true, 3, 9),
                new LeaderLoss("n4", true, 2, 99));
        for (var one : positions) {
            for (var other : positions) {
                if (!one.equals(other)) {
                    assertThat(LeaderLossDetector.isAhead(one, other))
                            .isNotEqualTo(LeaderLossDetector.isAhead(other, one));
                }
            }
        }
        assertThat(LeaderLossDetector.isAhead(positions.get(2), positions.get(3)))
                .isTrue();
    }
}
