package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.NodeProbe;
import io.holdfast.cluster.Symptom;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.ServiceReport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A probe stays unanswered for several rounds. */
class ProbeSeriesTest {

    private final CompletableFuture<Symptom> response = new CompletableFuture<>();

    @AfterEach
    void respond() {
        response.complete(null);
    }

    @Test
    void singleOutageIsAFailureButNoSlowness() throws InterruptedException {
        var result = afterFourRounds(true);

        assertThat(result.failedRounds()).isEqualTo(4);
        assertThat(result.delayMillis()).isZero();
    }

    @Test
    void pausedNodeIsNeitherSlowNorFailing() throws InterruptedException {
        var result = afterFourRounds(false);

        assertThat(result.failedRounds()).isZero();
        assertThat(result.delayMillis()).isZero();
    }

    private ServiceReport.ProbeResult afterFourRounds(boolean isRunning) throws InterruptedException {
        var probe = mock(NodeProbe.class);
        when(probe.send(any(), anyBoolean())).thenAnswer(_ -> response.join());
        var series = new ProbeSeries(
                probe,
                PeerDirectory.of(
                                new NodeProperties("n1", null, "127.0.0.1", 0),
                                new ClusterProperties("test", List.of()),
                                8080)
                        .self());
        Thread.sleep(10);
        for (int round = 1; round < 4; round++) {
            series.round(isRunning, 0);
        }
        return series.round(isRunning, 0);
    }
}
