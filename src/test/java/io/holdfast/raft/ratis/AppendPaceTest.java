package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppendPaceTest {

    private static final long MILLI = 1_000_000;

    /** The start time is negative, because the clock's origin is arbitrary. */
    private static final long START = -2 * MILLI;

    private final AppendPace pace = new AppendPace(START);

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "10, 1", "11, 100", "30, 100", "31, 250", "100000, 250"})
    void theBackoffGrowsWithFailuresUpToALimit(int failures, long millis) {
        for (int i = 0; i < failures; i++) {
            pace.failed(START);
        }

        assertThat(pace.untilRetry(START)).isEqualTo(millis);
        pace.succeeded();
        pace.failed(START);
        assertThat(pace.untilRetry(START)).isEqualTo(1);
    }

    @Test
    void aFailedSnapshotIsNeverRetriedImmediately() {
        pace.snapshotFailed(START);

        assertThat(pace.untilRetry(START)).isEqualTo(AppendPace.RETRY_MILLIS_MAX);
    }

    @Test
    void aHeartbeatPostponesTheAnnouncementOfACommit() {
        pace.sent(7, START);
        pace.sent(-1, START + 4 * MILLI);

        assertThat(pace.sentCommit()).isEqualTo(7);
        assertThat(pace.untilNews(START + 4 * MILLI)).isEqualTo(AppendPace.COMMIT_NOTICE_MILLIS);
    }

    /** Otherwise the appender would spin during the last fraction of a millisecond. */
    @Test
    void delaysAreRoundedUpToWholeMilliseconds() {
        long due = START + AppendPace.COMMIT_NOTICE_MILLIS * MILLI;

        assertThat(pace.untilNews(due - 1)).isEqualTo(1);
        assertThat(pace.untilNews(due)).isZero();
        assertThat(pace.untilNews(due + MILLI)).isZero();
    }
}
