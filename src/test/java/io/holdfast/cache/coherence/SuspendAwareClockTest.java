package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SuspendAwareClockTest {

    private long nanos = 7_000_000_000L;
    private long wall = 1_000_000;
    private final SuspendAwareClock clock = new SuspendAwareClock(() -> nanos, () -> wall);

    private void pass(long millis) {
        nanos += millis * 1_000_000;
        wall += millis;
    }

    private void suspend(long millis) {
        wall += millis;
    }

    private void setBack(long millis) {
        wall -= millis;
    }

    private long passed(Runnable what) {
        long before = clock.millis();
        what.run();
        return clock.millis() - before;
    }

    @Test
    void clockCountsElapsedTime() {
        assertThat(passed(() -> pass(5_000))).isEqualTo(5_000);
    }

    @Test
    void clockCountsTimeWhileTheMachineIsSuspended() {
        assertThat(passed(() -> suspend(60_000))).isEqualTo(60_000);
    }

    @Test
    void clockDoesNotGoBackWithTheWallClock() {
        assertThat(passed(() -> setBack(90_000))).isZero();
        assertThat(passed(() -> pass(5_000))).isEqualTo(5_000);
    }

    @Test
    void clockCountsASuspensionAfterTheWallClockWasSetBack() {
        setBack(90_000);
        clock.millis();

        assertThat(passed(() -> suspend(60_000))).isEqualTo(60_000);
    }

    @Test
    void clockCountsRepeatedSuspensions() {
        assertThat(passed(() -> {
                    for (int i = 0; i < 10; i++) {
                        suspend(1_000);
                        clock.millis();
                        setBack(1_000);
                        clock.millis();
                    }
                }))
                .isEqualTo(10_000);
    }

    /**
     * Otherwise every scheduling delay on a busy machine would advance the clock, and leases would expire too early.
     */
    @Test
    void threadPausedBetweenClockReadingsSeesNoJump() {
        var held = new boolean[1];
        var uneven = new SuspendAwareClock(() -> nanos, () -> {
            if (held[0]) {
                held[0] = false;
                pass(500);
            }
            return wall;
        });
        long before = uneven.millis();
        held[0] = true;
        uneven.millis();

        assertThat(uneven.millis() - before).isEqualTo(500);
    }
}
