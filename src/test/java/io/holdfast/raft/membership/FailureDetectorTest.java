package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;

import ch.qos.logback.classic.Level;
import io.holdfast.cluster.PeerState;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.testing.LogCapture;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class FailureDetectorTest {

    private final PeerDirectory directory = PeerDirectory.of(
            new NodeProperties("n1", null, "127.0.0.1", 0),
            new ClusterProperties("test", List.of("n1/127.0.0.1:1/http://n1", "n2/127.0.0.1:2/http://n2")),
            80);
    private final FailureDetector detector =
            new FailureDetector(directory, mock(PeerClients.class, RETURNS_MOCKS), new LeaderHints(directory));

    @AutoClose
    private final LogCapture log = new LogCapture("io.holdfast.story", Level.INFO);

    @Test
    void silentNodeBecomesSuspectAndThenFailed() {
        respondAt(0);
        failAt(FailureDetector.SUSPECT_MILLIS - 1);
        assertThat(detector.state("n2")).isEqualTo(PeerState.ALIVE);

        failAt(FailureDetector.SUSPECT_MILLIS);
        assertThat(detector.state("n2")).isEqualTo(PeerState.SUSPECT);

        failAt(FailureDetector.FAILED_MILLIS);
        assertThat(detector.state("n2")).isEqualTo(PeerState.FAILED);
    }

    @Test
    void firstContactFailureAndReturnAreEachLoggedOnce() {
        respondAt(0, 1_000, 2_000);
        failAt(5_000, 7_000, 8_000);
        respondAt(9_000, 10_000, 11_000);

        assertThat(log.lines())
                .containsExactly(
                        "INFO node=n2 state=ALIVE",
                        "WARN node=n2 state=FAILED lastContactMillis=5000",
                        "INFO node=n2 state=ALIVE was=FAILED");
    }

    @Test
    void nodeThatStartsLateCausesNoWarning() {
        failAt(0, 20_000);
        assertThat(detector.state("n2")).isEqualTo(PeerState.FAILED);
        respondAt(21_000, 22_000);

        assertThat(log.lines()).containsExactly("INFO node=n2 state=ALIVE");
    }

    @Test
    void nodeThatNeverStartsCausesOneWarning() {
        failAt(0, FailureDetector.START_MILLIS, 2 * FailureDetector.START_MILLIS);

        assertThat(log.lines()).containsExactly("WARN node=n2 state=FAILED lastContactMillis=-1");
    }

    @Test
    void eachHeartbeatResponseIsLoggedAtDebug() {
        try (var heartbeats = new LogCapture("io.holdfast.heartbeat", Level.DEBUG)) {
            respondAt(0, 1_000);
            failAt(2_000);

            assertThat(heartbeats.lines()).containsExactly("DEBUG from=n2 leader=n1", "DEBUG from=n2 leader=n1");
        }
    }

    private void respondAt(long... times) {
        for (long millis : times) {
            detector.tick(millis, _ -> CompletableFuture.completedFuture(new PeerResponse.Pong("n2", "n1", List.of())));
        }
    }

    private void failAt(long... times) {
        for (long millis : times) {
            detector.tick(millis, _ -> CompletableFuture.failedFuture(new ConnectException("refused")));
        }
    }
}
