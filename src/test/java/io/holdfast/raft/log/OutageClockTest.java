package io.holdfast.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutageClockTest {

    private static final long HOUR = 3_600_000;

    @TempDir
    private Path data;

    private long wall = 1_000 * HOUR;
    private long monotonic;
    private long log = 5_000;

    private OutageClock start() {
        return new OutageClock(data.resolve("clock"), () -> wall, () -> monotonic, () -> log);
    }

    private void pass(long millis) {
        wall += millis;
        monotonic += millis;
        log += millis;
    }

    @Test
    void downtimeAdvancesTheClock() {
        start().store(Runnable::run);
        wall += HOUR;

        var clock = start();
        pass(100);

        assertThat(clock.millis()).isEqualTo(5_100 + HOUR);
    }

    @Test
    void downtimeCountsUntilANewEntryIsApplied() {
        start().store(Runnable::run);
        wall += HOUR;
        var clock = start();

        clock.entryApplied();
        clock.caughtUp();
        assertThat(clock.millis()).as("after replaying old entries").isEqualTo(5_000 + HOUR);

        log = HOUR;
        clock.entryApplied();
        assertThat(clock.millis()).isEqualTo(HOUR);
    }

    @Test
    void wallClockChangeAtRuntimeIsIgnored() {
        start().store(Runnable::run);
        var clock = start();
        wall += 24 * HOUR;
        assertThat(clock.millis()).isEqualTo(5_000);

        clock.store(Runnable::run);

        assertThat(start().millis()).isEqualTo(5_000);
    }

    @Test
    void aWallClockThatWasAheadAtTheStartCountsOnlyUntilItIsCorrected() {
        start().store(Runnable::run);
        wall += 24 * HOUR;
        var clock = start();

        wall -= 23 * HOUR;

        assertThat(clock.millis()).isEqualTo(5_000 + HOUR);
    }

    @Test
    void theClockIsNeverBehindTheLog() throws IOException {
        start().store(Runnable::run);
        wall -= HOUR;
        assertThat(start().millis()).isEqualTo(5_000);

        Files.writeString(data.resolve("clock"), "damaged");
        assertThat(start().millis()).isEqualTo(5_000);
    }
}
