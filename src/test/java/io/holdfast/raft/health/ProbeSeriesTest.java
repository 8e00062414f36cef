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
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.stubbing.Answer;

class ProbeSeriesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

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

    @Test
    void lateResponsesAreSlowness() {
        var series = answeredAfter(20);

        Eventually.until(TIMEOUT, "a delay", () -> series.round(true, 0).delayMillis(), millis -> millis >= 20);
    }

    @Test
    void intermittentFailuresAreSlowness() {
        var calls = new AtomicInteger();
        var series =
                seriesOf(_ -> calls.incrementAndGet() % 3 == 0 ? new Symptom(Symptom.Cause.HTTP_ERROR, "reset") : null);

        Eventually.until(TIMEOUT, "a delay", () -> series.round(true, 0).delayMillis(), millis -> millis >= 1_000);
    }

    @ParameterizedTest
    @CsvSource({"1000, HTTP_ERROR", "0, HTTP_TIMEOUT"})
    void onlyASlowFailureIsReportedUntilTheNextProbeHasEnded(long millis, Symptom.Cause expected) {
        var failure = new Symptom(Symptom.Cause.HTTP_ERROR, "dropped");
        var calls = new AtomicInteger();
        var series = seriesOf(_ -> {
            if (calls.incrementAndGet() > 1) {
                return response.join();
            }
            if (millis > 0) {
                Thread.sleep(millis);
            }
            return failure;
        });
        Eventually.until(TIMEOUT, "the failure", () -> series.round(true, 0).failure(), failure::equals);

        assertThat(series.round(true, 0).failure().cause()).isEqualTo(expected);
    }

    @Test
    void delayThatDistanceOrLoadExplainsIsNoSlowness() throws InterruptedException {
        var series = answeredAfter(5);

        for (int round = 0; round < 16; round++) {
            Thread.sleep(10);
            assertThat(series.round(true, Long.MAX_VALUE).delayMillis()).isZero();
        }
    }

    private static ProbeSeries answeredAfter(long millis) {
        return seriesOf(_ -> {
            Thread.sleep(millis);
            return null;
        });
    }

    private ServiceReport.ProbeResult afterFourRounds(boolean isRunning) throws InterruptedException {
        var series = seriesOf(_ -> response.join());
        Thread.sleep(10);
        for (int round = 1; round < 4; round++) {
            series.round(isRunning, 0);
        }
        return series.round(isRunning, 0);
    }

    private static ProbeSeries seriesOf(Answer<Symptom> answer) {
        var probe = mock(NodeProbe.class);
        when(probe.send(any(), anyBoolean())).thenAnswer(answer);
        return new ProbeSeries(
                probe,
                PeerDirectory.of(
                                new NodeProperties("n1", null, "127.0.0.1", 0),
                                new ClusterProperties("test", List.of()),
                                8080)
                        .self());
    }
}
