package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class GapTest {

    @Test
    void longestGapIsMeasuredBetweenTwoSuccesses() {
        assertThat(ServiceGap.longest(0, 100, List.of(90L, 10L, 40L, 80L))).isEqualTo(new ServiceGap(40, 80));
    }

    @Test
    void windowBoundsAlsoDelimitGaps() {
        assertThat(ServiceGap.longest(0, 100, List.of(60L, 70L))).isEqualTo(new ServiceGap(0, 60));
        assertThat(ServiceGap.longest(0, 100, List.of(10L, 20L))).isEqualTo(new ServiceGap(20, 100));
        assertThat(ServiceGap.longest(0, 100, List.of())).isEqualTo(new ServiceGap(0, 100));
    }

    @Test
    void successesOutsideTheWindowAreIgnored() {
        assertThat(ServiceGap.longest(0, 100, List.of(-5L, 50L, 100L, 105L)).length())
                .isEqualTo(Duration.ofNanos(50));
    }
}
