package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StallsTest {

    @Test
    void stallTimeNeverExceedsTheInterval() throws InterruptedException {
        try (var stalls = new Stalls()) {
            long begun = System.nanoTime();
            Thread.sleep(200);
            var time = new ServiceGap(begun, System.nanoTime());

            assertThat(stalls.worst(time)).isLessThanOrEqualTo(stalls.lost(time));
            assertThat(stalls.lost(time)).isLessThanOrEqualTo(time.length());
        }
    }

    @Test
    void intervalWithoutSamplesHasNoStallTime() {
        try (var stalls = new Stalls()) {
            assertThat(stalls.lost(new ServiceGap(0, 1))).isEqualTo(Duration.ZERO);
            assertThat(stalls.worst(new ServiceGap(0, 1))).isEqualTo(Duration.ZERO);
        }
    }
}
