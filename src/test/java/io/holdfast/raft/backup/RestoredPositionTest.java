package io.holdfast.raft.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.FeatureBound;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.store.SnapshotFile;
import io.holdfast.store.SnapshotHeader;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RestoredPositionTest {

    private static final long MILLION_A_SECOND = 1_000;
    private static final long SAVED = millis("2027-01-01T00:00:00Z");

    private static SnapshotHeader saved(long sequence) {
        return new SnapshotHeader(SnapshotFile.FORMAT, 40, 3, sequence, FeatureBound.FIRST, 77);
    }

    private static long millis(String time) {
        return Instant.parse(time).toEpochMilli();
    }

    /** The old cluster ran for another month, and so did the first restored cluster. */
    @Test
    void aLaterRestoreOfTheSameArchiveStartsAboveEarlierClusters() {
        var first = RestoredPosition.of(saved(5_000), SAVED, millis("2027-02-01T00:00:00Z"));
        var second = RestoredPosition.of(saved(5_000), SAVED, millis("2027-03-01T00:00:00Z"));

        long between = millis("2027-03-01T00:00:00Z") - millis("2027-02-01T00:00:00Z");
        assertThat(second.sequence() - first.sequence()).isEqualTo(between * MILLION_A_SECOND);
        assertThat(second.index()).isGreaterThan(first.index());
        assertThat(first.sequence()).isGreaterThan(5_000 + between * MILLION_A_SECOND);
        assertThat(first.millis()).isEqualTo(77);
        assertThat(first.term()).isEqualTo(3);
    }

    /**
     * The position of a restored cluster is just below the clock value, and the cluster may be restored again within
     * seconds.
     */
    @Test
    void positionsIncreaseWhenABackupOfARestoredClusterIsRestoredTwice() {
        var restored = RestoredPosition.of(saved(5_000), SAVED, SAVED);
        var saved = saved(restored.sequence() + 100);

        var first = RestoredPosition.of(saved, SAVED + 60_000, SAVED + 120_000);
        var second = RestoredPosition.of(saved, SAVED + 60_000, SAVED + 130_000);

        assertThat(first.sequence()).isEqualTo(restored.sequence() + 120_000 * MILLION_A_SECOND);
        assertThat(second.sequence()).isEqualTo(first.sequence() + 10_000 * MILLION_A_SECOND);
    }

    @Test
    void aPositionAheadOfTheClockIsUsedAsTheBase() {
        long ahead = 1L << 50;

        var first = RestoredPosition.of(saved(ahead), SAVED, SAVED + 60_000);
        var second = RestoredPosition.of(saved(ahead), SAVED, SAVED + 70_000);

        assertThat(first.sequence()).isGreaterThan(ahead + (1L << 40));
        assertThat(second.sequence()).isEqualTo(first.sequence() + 10_000 * MILLION_A_SECOND);
    }

    @Test
    void thePositionExceedsTheArchiveEvenWithAnUnsetClock() {
        var position = RestoredPosition.of(saved(5_000), SAVED, 0);

        assertThat(position.sequence()).isEqualTo(5_000 + (1L << 40));
    }

    @Test
    void aClockThatIsCenturiesAheadIsRefused() {
        assertThatThrownBy(() -> RestoredPosition.of(saved(5_000), SAVED, millis("2500-01-01T00:00:00Z")))
                .isInstanceOf(ConfigurationRefusedException.class)
                .hasMessageContaining("set the clocks");
    }
}
