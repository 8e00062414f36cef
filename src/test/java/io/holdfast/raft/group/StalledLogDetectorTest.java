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

    /** How many the detector remembers. */
    private static final int LOOKS = 32;

    private final CountDownLatch successorSought = new CountDownLatch(1);
    private final StalledLogDetector detector = new StalledLogDetector(
            new SharedStorage(Path.of("unused"), new SnapshotTrigger.Tolerance(Duration.ZERO, 0, 0)), _ -> {
                successorSought.countDown();
                return Optional.empty();
            });

    @Test
    void theHandOverStartsWhileNoVirtualThreadCanRun() throws InterruptedException {
        var group = mock(LocalGroup.class);
        int carriers = Runtime.getRuntime().availableProcessors();
        var held = new CountDownLatch(carriers);
        var diskHangs = new AtomicBoolean(true);
        try {
            for (int i = 0; i < carriers; i++) {
                Thread.startVirtualThread(() -> {
                    held.countDown();
                    // Keeps its carrier, as a write to a file does.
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
        for (int look = 0; look < StalledLogDetector.STALLS_MAX; look++) {
            assertThat(detector.isStalled(5, true)).isFalse();
        }
        assertThat(detector.isStalled(5, true)).isTrue();
    }

    @Test
    void soIsOneThatTakesHalfASecondForEachWriteAfterFour() {
        int look = 0;
        for (; look < 2 * StalledLogDetector.STALLS_MAX - 1; look++) {
            assertThat(detector.isStalled(look / 2, true)).isFalse();
        }
        assertThat(detector.isStalled(look / 2, true)).isTrue();
    }

    @Test
    void aBusyDiskThatGoesOnIsNotStalled() {
        for (int look = 0; look < 100; look++) {
            assertThat(detector.isStalled(look, true)).isFalse();
        }
    }

    @Test
    void rareStallsAreForgotten() {
        for (int look = 0; look < 1_000; look++) {
            assertThat(detector.isStalled(look / LOOKS, look % LOOKS < 4)).isFalse();
        }
    }

    @Test
    void anIdleLogIsNotStalled() {
        for (int look = 0; look < 100; look++) {
            assertThat(detector.isStalled(5, false)).isFalse();
        }
        assertThat(detector.isStalled(5, true)).isFalse();
    }
}
