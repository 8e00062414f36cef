package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class StallsTest {

    @Test
    void stallTimeNeverExceedsTheInterval() throws InterruptedException {
        try (var stalls = new Stalls()) {
            long begun = System.nanoTime();
            Thread.sleep(200);
            var time = new ServiceGap(begun, System.nanoTime());

            assertThat(stalls.worst(time)).isLessThanOrEqualTo(time.length());
        }
    }

    @Test
    void intervalWithoutSamplesHasNoStallTime() {
        try (var stalls = new Stalls()) {
            assertThat(stalls.worst(new ServiceGap(0, 1))).isEqualTo(Duration.ZERO);
        }
    }

    @Test
    void failureIsReportedAsASkipOnlyAfterALongStall() {
        Runnable failing = () -> assertThat("n2").isEqualTo("n1");

        assertThatThrownBy(() -> Stalls.assertOrSkip(Duration.ofMillis(249), failing))
                .isInstanceOf(AssertionError.class);
        assertThatThrownBy(() -> Stalls.assertOrSkip(Duration.ofMillis(250), failing))
                .isInstanceOf(TestAbortedException.class)
                .hasMessageContainingAll("250 ms", "n2");
        assertThatNoException().isThrownBy(() -> Stalls.assertOrSkip(Duration.ofSeconds(1), () -> {}));
    }
}
