package io.holdfast.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BatchLingerTest {

    private boolean isSaturated;
    private final BatchLinger linger = new BatchLinger(() -> isSaturated);

    @Test
    void aSingleClientNeverWaits() {
        isSaturated = true;
        assertThat(linger.leftNanos(1, -50)).isZero();
        linger.entryEnded(1, 0, 1_000);
        assertThat(linger.leftNanos(1, 1_000)).isZero();
    }

    @Test
    void aBatchWaitsForTheNextRequestOfEveryClient() {
        linger.entryEnded(16, 0, 1_000);

        assertThat(linger.leftNanos(15, 1_100)).isEqualTo(900);
        assertThat(linger.leftNanos(16, 1_100)).isZero();
    }

    @Test
    void aBatchWaitsNoLongerThanTheLastCommitTook() {
        linger.entryEnded(16, 0, 1_000);

        assertThat(linger.leftNanos(1, 2_000)).isZero();
        assertThat(linger.leftNanos(1, 9_000)).isZero();
    }

    @Test
    void theWaitIsCappedAfterASlowCommit() {
        long late = 100 * BatchLinger.NANOS_MAX;
        linger.entryEnded(16, 0, late);

        assertThat(linger.leftNanos(1, late)).isEqualTo(BatchLinger.NANOS_MAX);
    }

    @Test
    void theWaitContinuesWhileTheNodeIsSaturated() {
        linger.entryEnded(16, 0, 1_000);

        isSaturated = true;
        assertThat(linger.leftNanos(15, 2_000)).isEqualTo(BatchLinger.CHECK_NANOS);
        assertThat(linger.leftNanos(16, 2_000)).as("with all clients back").isZero();

        isSaturated = false;
        assertThat(linger.leftNanos(15, 3_000)).isZero();
    }

    @Test
    void theWaitIsBoundedOnASaturatedNode() {
        isSaturated = true;
        linger.entryEnded(16, 0, 1_000);
        long end = 1_000 + BatchLinger.SATURATED_NANOS_MAX;

        assertThat(linger.leftNanos(1, end - 7)).isEqualTo(7);
        assertThat(linger.leftNanos(1, end)).isZero();
    }

    /** Lingering is useless for a contended lock, for example, whose waiters send no further requests. */
    @Test
    void anUnsuccessfulWaitSuspendsLingering() {
        linger.waitedInVain();
        for (int entry = 0; entry < BatchLinger.ENTRIES_SKIPPED; entry++) {
            linger.entryEnded(2, 0, 1_000);
            assertThat(linger.leftNanos(1, 1_000)).isZero();
        }

        linger.entryEnded(2, 0, 1_000);
        assertThat(linger.leftNanos(1, 1_000)).isPositive();
    }
}
