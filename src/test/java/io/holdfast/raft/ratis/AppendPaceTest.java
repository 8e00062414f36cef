package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppendPaceTest {

    private static final long MILLI = 1_000_000;

    /** The clock has no fixed origin. */
    private static final long START = -2 * MILLI;

    private final AppendPace pace = new AppendPace(START);

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "10, 1", "11, 100", "30, 100", "31, 250", "100000, 250"})
    void pausesGrowWithTheFailuresUpToALimit(int failures, long millis) {
        for (int i = 0; i < failures; i++) {
            pace.failed(START);
        }

        assertThat(pace.untilRetry(START)).isEqualTo(millis);
        pace.succeeded();
        pace.failed(START);
        assertThat(pace.untilRetry(START)).isEqualTo(1);
    }

    @Test
    void aSnapshotIsNeverRepeatedAtOnce() {
        pace.snapshotFailed(START);

        assertThat(pace.untilRetry(START)).isEqualTo(AppendPace.RETRY_MILLIS_MAX);
    }

    @Test
    void aHeartbeatPutsOffTheNewsButNotTheDelayedEntries() {
        pace.sent(7, true, START);
        pace.sent(-1, false, START + 4 * MILLI);

        assertThat(pace.sentCommit()).isEqualTo(7);
        assertThat(pace.untilNews(START + 4 * MILLI)).isEqualTo(AppendPace.NEWS_MILLIS);
        assertThat(pace.untilDelayedEntries(START + 4 * MILLI)).isEqualTo(AppendPace.DELAY_MILLIS - 4);
    }

    /** Or the appender would spin through the last fraction. */
    @Test
    void aFractionOfAMillisecondIsAWholeOne() {
        long due = START + AppendPace.NEWS_MILLIS * MILLI;

        assertThat(pace.untilNews(due - 1)).isEqualTo(1);
        assertThat(pace.untilNews(due)).isZero();
        assertThat(pace.untilNews(due + MILLI)).isZero();
    }
}
