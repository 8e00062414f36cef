package io.holdfast.raft.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class BackupPaceTest {

    private static final long PART = 20_000_000;

    private long now = 5;
    private long slept;
    private final BackupPace pace = new BackupPace(Duration.ofNanos(PART), () -> now, nanos -> {
        now += nanos;
        slept += nanos;
    });

    @Test
    void partsFollowOneAnotherAtTheRate() {
        for (int i = 0; i < 11; i++) {
            pace.await();
            now += PART / 4;
        }

        assertThat(slept).isEqualTo(10 * PART * 3 / 4);
    }

    @Test
    void aSlowClientIsNotHeldUpAndDoesNotSaveTimeForLater() {
        pace.await();
        now += 10 * PART;
        pace.await();
        long afterSlow = slept;
        pace.await();

        assertThat(afterSlow).isZero();
        assertThat(slept).isEqualTo(PART);
    }
}
