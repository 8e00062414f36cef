package io.holdfast.raft.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.FeatureBound;
import io.holdfast.disk.SnapshotFile;
import io.holdfast.disk.SnapshotHeader;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.storage.RestoreMark;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoredPositionTest {

    private static final long MILLION_A_SECOND = 1_000;
    private static final long SAVED = millis("2027-01-01T00:00:00Z");

    private static SnapshotHeader saved(long sequence) {
        return new SnapshotHeader(SnapshotFile.FORMAT, 40, 3, sequence, FeatureBound.FIRST, 77);
    }

    private static SnapshotHeader restored(SnapshotHeader saved, long savedMillis, long restoredMillis) {
        return RestoredPosition.of(saved, savedMillis, restoredMillis, restoredMillis);
    }

    private static long millis(String time) {
        return Instant.parse(time).toEpochMilli();
    }

    /** The old cluster ran for another month, and so did the first restored cluster. */
    @Test
    void aLaterRestoreOfTheSameArchiveStartsAboveEarlierClusters() {
        var first = restored(saved(5_000), SAVED, millis("2027-02-01T00:00:00Z"));
        var second = restored(saved(5_000), SAVED, millis("2027-03-01T00:00:00Z"));

        long between = millis("2027-03-01T00:00:00Z") - millis("2027-02-01T00:00:00Z");
        assertThat(second.sequence() - first.sequence()).isEqualTo(between * MILLION_A_SECOND);
        assertThat(second.index()).isGreaterThan(first.index());
        assertThat(first.sequence()).isGreaterThan(5_000 + between * MILLION_A_SECOND);
        assertThat(first.term()).isEqualTo(3);
    }

    /**
     * The position of a restored cluster is just below the clock value, and the cluster may be restored again within
     * seconds.
     */
    @Test
    void positionsIncreaseWhenABackupOfARestoredClusterIsRestoredTwice() {
        var restored = restored(saved(5_000), SAVED, SAVED);
        var saved = saved(restored.sequence() + 100);

        var first = restored(saved, SAVED + 60_000, SAVED + 120_000);
        var second = restored(saved, SAVED + 60_000, SAVED + 130_000);

        assertThat(first.sequence()).isEqualTo(restored.sequence() + 120_000 * MILLION_A_SECOND);
        assertThat(second.sequence()).isEqualTo(first.sequence() + 10_000 * MILLION_A_SECOND);
    }

    @ParameterizedTest
    @CsvSource({"90000 90000 90000, 89000", "90000 91000 3600000, 90000", "90000 3600000, 89000", "-5000, 0"})
    void timeAdvancesByTheAgeThatAMajorityOfTheClocksConfirm(String ages, long advance) {
        var births = Stream.of(ages.split(" "))
                .map(age -> "b1-" + "0".repeat(64) + "-" + (SAVED + Long.parseLong(age)))
                .toList();

        var position = RestoredPosition.of(
                saved(5_000), SAVED, RestoreMark.millisOf(births), RestoreMark.agreedMillisOf(births));

        assertThat(position.millis()).isEqualTo(77 + advance);
    }

    @Test
    void aPositionAheadOfTheClockIsUsedAsTheBase() {
        long ahead = 1L << 50;

        var first = restored(saved(ahead), SAVED, SAVED + 60_000);
        var second = restored(saved(ahead), SAVED, SAVED + 70_000);

        assertThat(first.sequence()).isGreaterThan(ahead + (1L << 40));
        assertThat(second.sequence()).isEqualTo(first.sequence() + 10_000 * MILLION_A_SECOND);
    }

    @Test
    void thePositionExceedsTheArchiveEvenWithAnUnsetClock() {
        var position = restored(saved(5_000), SAVED, 0);

        assertThat(position.sequence()).isEqualTo(5_000 + (1L << 40));
    }

    @Test
    void aClockThatIsCenturiesAheadIsRefused() {
        assertThatThrownBy(() -> restored(saved(5_000), SAVED, millis("2500-01-01T00:00:00Z")))
                .isInstanceOf(ConfigurationRefusedException.class)
                .hasMessageContaining("set the clocks");
    }
}
