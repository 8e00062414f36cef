package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.storage.SnapshotTrigger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StalledLogDetectorTest {

    /** The number of checks that the detector remembers. */
    private static final int SAMPLES = 32;

    private final CountDownLatch successorSought = new CountDownLatch(1);
    private final StalledLogDetector detector = new StalledLogDetector(
            new SharedStorage(Path.of("unused"), 1L << 30, new SnapshotTrigger.Tolerance(Duration.ZERO, 0, 0)), _ -> {
                successorSought.countDown();
                return Optional.empty();
            });

    @Test
    void theLeadershipTransferStartsEvenIfNoVirtualThreadCanRun() throws InterruptedException {
        var group = mock(LocalGroup.class);
        int carriers = Runtime.getRuntime().availableProcessors();
        var held = new CountDownLatch(carriers);
        var diskHangs = new AtomicBoolean(true);
        try {
            for (int i = 0; i < carriers; i++) {
                Thread.startVirtualThread(() -> {
                    held.countDown();
                    // Pins its carrier thread, as a file write does.
                    while (diskHangs.get()) {
                        Thread.onSpinWait();
                    }
                });
            }
            assertThat(held.await(30, TimeUnit.SECONDS)).isTrue();

            detector.startHandOver(group);

            assertThat(successorSought.await(10, TimeUnit.SECONDS)).isTrue();
        } finally {
            diskHangs.set(false);
        }
    }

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
