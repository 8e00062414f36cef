package io.holdfast.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.concurrent.PeriodicWork;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LeaderClockTest {

    private final AtomicLong nanos = new AtomicLong(7);
    private final LeaderClock clock = new LeaderClock(nanos::get);

    @Test
    void theClockContinuesFromTheLastTimestamp() {
        clock.start(1_000);
        pass(40);

        assertThat(clock.tick()).isEqualTo(1_040);
    }

    @Test
    void theClockLosesNoFractionsOfAMillisecond() {
        clock.start(0);
        for (int i = 0; i < 1_000; i++) {
            nanos.addAndGet(300_000);
            clock.tick();
        }

        assertThat(clock.tick()).isEqualTo(300);
    }

    @Test
    void aStallAdvancesTheClockByOnlyTheMaximumStep() {
        clock.start(0);
        pass(60_000);

        assertThat(clock.tick()).isEqualTo(LeaderClock.STEP_MILLIS_MAX);
        assertThat(clock.tick()).isEqualTo(LeaderClock.STEP_MILLIS_MAX);
    }

    @Test
    void aStepOfExactlyTheLimitCountsFully() {
        clock.start(0);
        pass(LeaderClock.STEP_MILLIS_MAX);

        assertThat(clock.tick()).isEqualTo(LeaderClock.STEP_MILLIS_MAX);
    }

    @Test
    void timeCountedBeforeBecomingLeaderIsDiscarded() {
        for (int look = 0; look < 100; look++) {
            pass(PeriodicWork.GROUP_TIMERS.period().toMillis());
            clock.tick();
        }

        clock.start(1_000);

        assertThat(clock.tick()).isEqualTo(1_000);
    }

    private void pass(long millis) {
        nanos.addAndGet(millis * 1_000_000);
    }
}
