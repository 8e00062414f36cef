package io.holdfast.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.springframework.util.unit.DataSize;

@Randomized
class LogBudgetTest {

    private static final long BYTES = 100_000;
    private static final int GROUPS = 4;
    private static final long MEGABYTE = 1 << 20;

    /** A log that retains the entries since its second most recent snapshot. */
    private static final class Group {

        private final LogBudget.Log log;
        private long snapshot;

        private Group(LogBudget budget) {
            log = budget.log();
        }

        private void append(int bytes) {
            log.append(bytes);
            snapshotIfDue();
        }

        private void snapshotIfDue() {
            if (log.isSnapshotDue()) {
                long older = snapshot;
                snapshot = log.end();
                log.snapshotTaken(snapshot);
                log.purged(older);
            }
        }
    }

    @Test
    void allLogsTogetherStayWithinTheBudgetWhicheverGroupsAreBusy() {
        Seeds.count(50).from(0).forEach(seed -> {
            var random = new SplittableRandom(seed);
            var budget = new LogBudget(BYTES, BYTES, GROUPS);
            var groups = new ArrayList<Group>();
            for (int i = 0; i < GROUPS; i++) {
                groups.add(new Group(budget));
            }
            for (int phase = 0; phase < 20; phase++) {
                int busy = 1 + random.nextInt(GROUPS);
                for (int i = 0; i < 500; i++) {
                    groups.get(random.nextInt(busy)).append(random.nextInt(1_000));
                    assertThat(budget.used()).isLessThan(BYTES);
                }
            }
        });
    }

    @Test
    void logsThatOutgrewTheBudgetShrinkWithoutFurtherEntries() {
        var budget = new LogBudget(BYTES, BYTES, GROUPS);
        var group = new Group(budget);
        group.append(2 * (int) BYTES);
        assertThat(budget.used()).as("the log since the older snapshot").isEqualTo(2 * BYTES);

        group.snapshotIfDue();

        assertThat(budget.used()).isZero();
        assertThat(group.log.isSnapshotDue()).isFalse();
    }

    @Test
    void aShortLogNeedsNoSnapshotWhenAnotherExceedsTheBudget() {
        var budget = new LogBudget(BYTES, 100, GROUPS);
        var group = new Group(budget);
        group.append(100);

        budget.log().append(2 * BYTES);

        assertThat(group.log.isSnapshotDue()).isFalse();
    }

    @Test
    void aSingleBusyGroupCanUseHalfTheBudgetBetweenSnapshots() {
        var log = new LogBudget(BYTES, BYTES, GROUPS).log();

        log.append((int) BYTES / 2 - 1);
        assertThat(log.isSnapshotDue()).isFalse();
        log.append(1);
        assertThat(log.isSnapshotDue()).isTrue();
    }

    @Test
    void aSnapshotIsDueAtTheSizeThresholdRegardlessOfTheBudget() {
        var log = new LogBudget(BYTES, 100, GROUPS).log();

        log.append(99);
        assertThat(log.isSnapshotDue()).isFalse();
        log.append(1);
        assertThat(log.isSnapshotDue()).isTrue();
        log.snapshotTaken(log.end());
        assertThat(log.isSnapshotDue()).isFalse();
    }

    @Test
    void logsAreKeptMinimalWhenDiskSpaceIsLow() {
        var budget = new LogBudget(BYTES, BYTES, GROUPS);
        var log = budget.log();
        log.append((int) BYTES / 20);
        assertThat(log.isSnapshotDue()).isFalse();

        budget.setScarce(true);

        assertThat(log.isSnapshotDue()).isTrue();
        assertThat(budget.hasRoom()).isFalse();
    }

    @Test
    void aClosedLogNoLongerCountsAgainstTheBudget() {
        var budget = new LogBudget(BYTES, BYTES, GROUPS);
        var log = budget.log();
        log.append(10);
        assertThat(budget.used()).isEqualTo(10);

        log.close();

        assertThat(budget.used()).isZero();
    }

    @Test
    void theDefaultBudgetDependsOnTheVolumeSize() {
        assertThat(segmentBytes(null, 300 * MEGABYTE)).isEqualTo(300 * MEGABYTE / 5 / 20 / 2);
        assertThat(segmentBytes(null, 100_000 * MEGABYTE)).isEqualTo(8 * MEGABYTE);
        assertThat(segmentBytes(null, 0)).isEqualTo(8 * MEGABYTE);
        assertThat(segmentBytes(DataSize.ofMegabytes(2), 0)).isEqualTo(ConsensusProperties.SEGMENT_MIN.toBytes());
    }

    private static long segmentBytes(DataSize logSize, long volumeBytes) {
        var tuning = new ConsensusProperties(
                Duration.ofMillis(500),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                50_000,
                DataSize.ofMegabytes(256),
                DataSize.ofMegabytes(8),
                1_024,
                logSize,
                null);
        return LogBudget.of(tuning, volumeBytes, GROUPS).segmentBytes(8 * MEGABYTE);
    }
}
