package io.holdfast.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BatchLingerTest {

    private final BatchLinger linger = new BatchLinger();

    @Test
    void aSingleClientNeverWaits() {
        assertThat(linger.leftNanos(1, -50)).isZero();
        linger.entryEnded(1, 0, 1_000);
        assertThat(linger.leftNanos(1, 1_000)).isZero();
    }

    @Test
    void requestsWaitUntilAllClientsAreBack() {
        linger.entryEnded(16, 0, 1_000);

        assertThat(linger.leftNanos(15, 1_100)).isEqualTo(900);
        assertThat(linger.leftNanos(16, 1_100)).isZero();
    }

    @Test
    void nobodyWaitsForLongerThanTheLastCommitTook() {
        linger.entryEnded(16, 0, 1_000);

        assertThat(linger.leftNanos(1, 2_000)).isZero();
        assertThat(linger.leftNanos(1, 9_000)).isZero();
    }

    @Test
    void aSlowCommitDoesNotMakeALongWait() {
        long late = 100 * BatchLinger.NANOS_MAX;
        linger.entryEnded(16, 0, late);

        assertThat(linger.leftNanos(1, late)).isEqualTo(BatchLinger.NANOS_MAX);
    }

    /** As with a contended lock, whose waiters do not come back. */
    @Test
    void afterAWaitInVainThereIsNoneForAWhile() {
        linger.waitedInVain();
        for (int entry = 0; entry < BatchLinger.ENTRIES_SKIPPED; entry++) {
            linger.entryEnded(2, 0, 1_000);
            assertThat(linger.leftNanos(1, 1_000)).isZero();
        }

        linger.entryEnded(2, 0, 1_000);
        assertThat(linger.leftNanos(1, 1_000)).isPositive();
    }
}
