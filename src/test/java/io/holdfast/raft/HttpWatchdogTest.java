package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HttpWatchdogTest {

    private static final long TICK_MILLIS = 250;

    private final HttpWatchdog watchdog = new HttpWatchdog();
    private long nowMillis;
    private long extendedMillis;
    private int handovers;
    private boolean isSaturated;

    HttpWatchdogTest() {
        run(false, 1_000);
    }

    @Test
    void sessionsAreExtendedBeforeTheLeadershipIsOffered() {
        run(true, 4_750);
        assertThat(extendedMillis).isEqualTo(4_750);
        assertThat(handovers).isZero();
        assertThat(watchdog.declinesLeadership()).isFalse();

        run(true, 5_250);
        assertThat(handovers).isEqualTo(2);
        assertThat(watchdog.declinesLeadership()).isTrue();
    }

    @Test
    void pauseOfTheProcessIsNoBlockage() {
        nowMillis += 600_000;
        run(true, 500);

        assertThat(extendedMillis).isZero();
        assertThat(handovers).isZero();
    }

    @Test
    void saturatedNodeThatRespondsSlowlyKeepsItsLeadership() {
        isSaturated = true;
        for (int probe = 0; probe < 10; probe++) {
            run(true, 14_000);
            run(false, 250);
        }
        assertThat(handovers).isZero();

        run(true, 16_000);
        assertThat(handovers).isOne();
    }

    @Test
    void extensionsAreBoundedEvenIfThePortRecoversBriefly() {
        run(true, 600_000);
        assertThat(extendedMillis).isEqualTo(30_000);

        run(false, 10_000);
        run(true, 600_000);
        assertThat(extendedMillis).isEqualTo(31_000);
    }

    @Test
    void recurringBlockageDoublesTheTimeInWhichLeadershipIsDeclined() {
        assertThat(List.of(declinedMillis(), declinedMillis(), declinedMillis()))
                .containsExactly(60_000L, 120_000L, 240_000L);

        run(false, 600_000);
        assertThat(declinedMillis()).isEqualTo(60_000);
    }

    private long declinedMillis() {
        run(true, 5_000);
        long start = nowMillis;
        while (watchdog.declinesLeadership()) {
            run(false, TICK_MILLIS);
        }
        return nowMillis - start;
    }

    private void run(boolean isWaiting, long millis) {
        watchdog.watch(() -> isWaiting);
        for (long end = nowMillis + millis; nowMillis < end; ) {
            nowMillis += TICK_MILLIS;
            var measures = watchdog.tick(nowMillis, isSaturated);
            extendedMillis += measures.extensionMillis();
            handovers += measures.handsOver() ? 1 : 0;
        }
    }
}
