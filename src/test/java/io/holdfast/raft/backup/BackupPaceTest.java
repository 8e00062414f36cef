package io.holdfast.raft.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BackupPaceTest {

    private static final long PART = 20_000_000;
    private static final int BYTES = 1_000;

    private long now = 5;
    private long slept;
    private final BackupPace pace = new BackupPace(50 * BYTES, () -> now, nanos -> {
        now += nanos;
        slept += nanos;
    });

    @Test
    void partsAreSentAtTheConfiguredRate() {
        for (int i = 0; i < 11; i++) {
            pace.await(BYTES);
            now += PART / 4;
        }

        assertThat(slept).isEqualTo(10 * PART * 3 / 4);
    }

    @Test
    void aLargerPartTakesLonger() {
        pace.await(4 * BYTES);
        pace.await(BYTES);

        assertThat(slept).isEqualTo(4 * PART);
    }

    @Test
    void aSlowClientIsNotDelayedAndEarnsNoBurstCredit() {
        pace.await(BYTES);
        now += 10 * PART;
        pace.await(BYTES);
        long afterSlow = slept;
        pace.await(BYTES);

        assertThat(afterSlow).isZero();
        assertThat(slept).isEqualTo(PART);
    }
}
