package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackgroundLimitTest {

    private final List<String> remarks = new ArrayList<>();
    private BackgroundLimit limit = new BackgroundLimit(5, Duration.ZERO, remarks::add);
    private Map<String, Double> exempt = Map.of();
    private int attempts;

    private static List<Run> round(double holdfastBackground, double peerBackground) {
        return List.of(
                ReportTest.run("holdfast", 1, 16, 100, holdfastBackground),
                ReportTest.run("zookeeper", 1, 16, 100, peerBackground));
    }

    /** Returns the round that is kept, if the attempts have these results and then repeat the last. */
    private List<Run> kept(List<List<Run>> results) throws Exception {
        return limit.round("locks", exempt, () -> results.get(Math.min(attempts++, results.size() - 1)));
    }

    @Test
    void roundIsRepeatedAsAWholeIfEitherSystemExceedsTheLimit() throws Exception {
        var quiet = round(0.05, 0.01);

        assertThat(kept(List.of(round(0.01, 0.06), round(0.48, 0.01), quiet))).isSameAs(quiet);
        assertThat(limit.discardedRounds()).isEqualTo(2);
        assertThat(remarks).hasSize(2).last().asString().contains("locks", "48.0 %");
    }

    @Test
    void machineThatStaysBusyFailsWithCauseAndRemedy() {
        assertThatIOException()
                .isThrownBy(() -> kept(List.of(round(0.01, 0.3))))
                .withMessageContainingAll("locks", "30.0 %", "limit of 5 %", "Stop the other programs");
        assertThat(attempts).isEqualTo(BackgroundLimit.ATTEMPTS_MAX);
    }

    @Test
    void otherClusterIsExemptOnlyWithItsLoadAtRest() throws Exception {
        exempt = Map.of("zookeeper", 0.06);
        var quiet = round(0.02, 0.09);

        assertThat(kept(List.of(round(0.02, 0.14), round(0.09, 0.02), quiet))).isSameAs(quiet);
    }

    @Test
    void roundWithAnErrorIsNotDiscarded() throws Exception {
        var failed = List.of(
                Run.failed("holdfast", 1, 16, "stale read"), round(0, 0.5).getLast());

        assertThat(kept(List.of(failed, round(0, 0)))).isSameAs(failed);
    }

    @Test
    void unknownBackgroundLoadIsRefused() {
        assertThatIOException()
                .isThrownBy(() -> kept(List.of(round(Double.NaN, 0))))
                .withMessageContaining("unknown");
    }

    @Test
    void withoutALimitEveryRoundIsKept() throws Exception {
        limit = new BackgroundLimit(BackgroundLimit.NO_LIMIT, Duration.ZERO, remarks::add);
        var noisy = round(Double.NaN, 1.2);

        assertThat(kept(List.of(noisy, round(0, 0)))).isSameAs(noisy);
    }
}
