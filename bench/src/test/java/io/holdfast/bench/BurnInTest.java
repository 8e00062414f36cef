package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BurnInTest {

    private final List<Duration> slices = new ArrayList<>();

    /** Runs a burn-in with the given rate per time slice, repeating the last rate. */
    private boolean run(Duration atMost, double... rates) throws Exception {
        return BurnIn.run(atMost, BurnIn.SLICE, time -> {
            slices.add(time);
            return rates[Math.min(slices.size(), rates.length) - 1];
        });
    }

    @ParameterizedTest
    @CsvSource({
        "100 100 100 100 100 100, true",
        "10 50 90 110 100 115 95 104, true",
        "100 100 100 100 100, false",
        "100 104 108 112 116 120, false",
        "100 100 100 94 94 94, false",
        "100 100 100 100 NaN 100, false",
        "0 0 0 0 0 0, false"
    })
    void ratesAreLevelIfTwoWindowsHaveAboutTheSameMean(String rates, boolean isLevel) {
        assertThat(BurnIn.isLevel(
                        Stream.of(rates.split(" ")).map(Double::valueOf).toList()))
                .isEqualTo(isLevel);
    }

    @Test
    void burnInEndsWhenTheRateIsLevel() throws Exception {
        assertThat(run(Duration.ofHours(1), 10, 50, 100)).isTrue();
        assertThat(slices).hasSize(8);
    }

    @Test
    void burnInContinuesAfterAShortPlateau() throws Exception {
        assertThat(run(Duration.ofHours(1), 50, 50, 50, 50, 50, 100)).isTrue();
        assertThat(slices).hasSize(11);
    }

    @Test
    void burnInThatReachesItsTimeLimitIsNotLevel() throws Exception {
        assertThat(run(Duration.ZERO, 1)).isFalse();
        assertThat(slices).isEmpty();

        assertThat(run(Duration.ofSeconds(50), 1, 2, 4)).isFalse();
        assertThat(slices).containsExactly(BurnIn.SLICE, BurnIn.SLICE, Duration.ofSeconds(10));
    }
}
