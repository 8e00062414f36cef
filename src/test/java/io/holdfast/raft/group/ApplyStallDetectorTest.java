package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ApplyStallDetectorTest {

    private final ApplyStallDetector applyStallDetector = new ApplyStallDetector();

    @Test
    void aReplicaThatLagsWithoutProgressIsStalled() {
        applyStallDetector.tick(0, () -> 0, 0);
        applyStallDetector.tick(0, () -> 35, 1_000);
        applyStallDetector.tick(0, () -> 35, 4_000);
        assertThat(applyStallDetector.isStalled()).isFalse();

        applyStallDetector.tick(0, () -> 36, 5_000);
        assertThat(applyStallDetector.isStalled()).isTrue();

        applyStallDetector.tick(36, () -> 36, 6_000);
        assertThat(applyStallDetector.isStalled()).isFalse();
    }

    @Test
    void aReplicaThatProgressesOrHasAllEntriesIsNotStalled() {
        for (int second = 0; second < 60; second++) {
            int applied = second / 3;
            applyStallDetector.tick(applied, () -> 1_000, second * 1_000L);
            assertThat(applyStallDetector.isStalled()).isFalse();
        }
        for (int second = 60; second < 120; second++) {
            applyStallDetector.tick(1_000, () -> 1_000, second * 1_000L);
            assertThat(applyStallDetector.isStalled()).isFalse();
        }
    }
}
