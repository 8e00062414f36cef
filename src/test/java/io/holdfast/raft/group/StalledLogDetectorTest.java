package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StalledLogDetectorTest {

    /** The number of checks that the detector remembers. */
    private static final int SAMPLES = 32;

    private final StalledLogDetector detector = new StalledLogDetector();

    @Test
    void aDiskThatHangsIsStalledAfterTwoSeconds() {
        for (int tick = 0; tick < StalledLogDetector.STALLS_MAX; tick++) {
            assertThat(detector.isStalled(5, true)).isFalse();
        }
        assertThat(detector.isStalled(5, true)).isTrue();
    }

    @Test
    void aDiskWithHalfSecondWritesIsStalledAfterFourSeconds() {
        int tick = 0;
        for (; tick < 2 * StalledLogDetector.STALLS_MAX - 1; tick++) {
            assertThat(detector.isStalled(tick / 2, true)).isFalse();
        }
        assertThat(detector.isStalled(tick / 2, true)).isTrue();
    }

    @Test
    void aBusyDiskThatMakesProgressIsNotStalled() {
        for (int tick = 0; tick < 100; tick++) {
            assertThat(detector.isStalled(tick, true)).isFalse();
        }
    }

    @Test
    void infrequentStallsDoNotAccumulate() {
        for (int tick = 0; tick < 1_000; tick++) {
            assertThat(detector.isStalled(tick / SAMPLES, tick % SAMPLES < 4)).isFalse();
        }
    }

    @Test
    void anIdleLogIsNotStalled() {
        for (int tick = 0; tick < 100; tick++) {
            assertThat(detector.isStalled(5, false)).isFalse();
        }
        assertThat(detector.isStalled(5, true)).isFalse();
    }
}
