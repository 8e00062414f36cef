package io.holdfast.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.log.OutageClock.Reading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutageClockTest {

    private static final long HOUR = 3_600_000;

    @TempDir
    private Path data;

    private long wall = 1_000 * HOUR;
    private long monotonic;
    private long entry = 5_000;
    private long log = entry;

    private OutageClock start() {
        return new OutageClock(data.resolve("clock"), () -> wall, () -> monotonic, () -> entry, () -> log);
    }

    private void pass(long millis) {
        wall += millis;
        monotonic += millis;
        log += millis;
    }

    @Test
    void downtimeAdvancesOnlyTheEstimate() {
        start().store(Runnable::run);
        wall += HOUR;

        var clock = start();
        pass(100);

        assertThat(clock.reading().millis()).isEqualTo(5_100 + HOUR);
        assertThat(clock.millis()).isEqualTo(5_100);
    }

    @Test
    void leadersTimeReplacesTheEstimateUntilALaterEntryIsApplied() {
        start().store(Runnable::run);
        wall += 9 * HOUR;
        var clock = start();

        clock.set(HOUR);
        pass(100);
        assertThat(clock.reading()).isEqualTo(new Reading(HOUR + 100, true));

        entry = HOUR + 1;
        log = entry;
        assertThat(clock.millis()).as("after the leader has stalled").isEqualTo(entry);
    }

    @Test
    void minorityOfWrongClocksNeverAdvancesTheTime() {
        for (int seed = 0; seed < 10_000; seed++) {
            var random = new SplittableRandom(seed);
            int members = random.nextInt(1, 10);
            int wrong = random.nextInt((members + 1) / 2);
            var readings = new ArrayList<Reading>();
            for (int member = 0; member < members; member++) {
                if (random.nextInt(4) > 0) {
                    readings.add(
                            member < wrong
                                    ? new Reading(random.nextLong(2 * HOUR), false)
                                    : new Reading(HOUR, random.nextInt(5) == 0));
                }
            }

            var agreed = OutageClock.agree(readings, members);

            assertThat(agreed.orElse(0)).as("seed %d", seed).isLessThanOrEqualTo(HOUR);
            if (readings.size() == members || readings.stream().anyMatch(Reading::isMeasured)) {
                assertThat(agreed).as("seed %d", seed).hasValue(HOUR);
            }
        }
    }

    @Test
    void wallClockChangeAtRuntimeIsIgnored() {
        start().store(Runnable::run);
        var clock = start();
        wall += 24 * HOUR;
        assertThat(clock.reading().millis()).isEqualTo(5_000);

        clock.store(Runnable::run);

        assertThat(start().reading().millis()).isEqualTo(5_000);
    }

    @Test
    void aWallClockThatWasAheadAtTheStartCountsOnlyUntilItIsCorrected() {
        start().store(Runnable::run);
        wall += 24 * HOUR;
        var clock = start();

        wall -= 23 * HOUR;

        assertThat(clock.reading().millis()).isEqualTo(5_000 + HOUR);
    }

    @Test
    void theClockIsNeverBehindTheLog() throws IOException {
        start().store(Runnable::run);
        wall -= HOUR;
        assertThat(start().reading().millis()).isEqualTo(5_000);

        Files.writeString(data.resolve("clock"), "damaged");
        assertThat(start().reading().millis()).isEqualTo(5_000);
    }
}
