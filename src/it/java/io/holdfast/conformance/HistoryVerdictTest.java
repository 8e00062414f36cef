package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class HistoryVerdictTest {

    private static final Duration STALL = Duration.ofSeconds(5);
    private static final Map<String, ?> CANCELLED = Map.of("cancelled", 7);

    private final HistoryVerdict verdict = new HistoryVerdict(WorkerHistory.of(1));

    @Test
    void violationWithoutAStallFailsAtOnce() {
        assertThatThrownBy(() -> verdict.add("run", CANCELLED, Duration.ZERO)).isInstanceOf(AssertionError.class);
    }

    @Test
    void cleanRepetitionStillReportsTheViolation() {
        assertThat(verdict.add("run", CANCELLED, STALL)).isFalse();
        assertThatThrownBy(() -> verdict.add("run", Map.of(), STALL))
                .isInstanceOf(TestAbortedException.class)
                .hasMessageContaining("cancelled=7");
    }

    @Test
    void stallDoesNotExcuseAStuckQueue() {
        assertThatThrownBy(() -> verdict.add("run", Map.of(HistoryVerdict.STUCK, 7), STALL))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void stallOfHalfAMinuteMayExplainAStuckQueue() {
        assertThat(verdict.add("run", Map.of(HistoryVerdict.STUCK, 7), Duration.ofSeconds(30)))
                .isFalse();
    }

    @Test
    void stallsDoNotExcuseViolationsInEveryRun() {
        for (int run = 1; run < 4; run++) {
            assertThat(verdict.add("run", CANCELLED, STALL)).isFalse();
        }
        assertThatThrownBy(() -> verdict.add("run", CANCELLED, STALL)).isInstanceOf(AssertionError.class);
    }
}
