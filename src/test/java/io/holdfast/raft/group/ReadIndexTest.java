package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.NoLeaderException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A read has no timeout of its own, so it must complete or fail however the confirmation round ends. */
@Timeout(60)
class ReadIndexTest {

    @Test
    void aReadAfterCloseIsRejected() {
        var readIndex = new ReadIndex(() -> null, "coordination", null, 1_000);
        readIndex.close();

        for (int read = 0; read < 2; read++) {
            assertThatThrownBy(readIndex::confirm).isInstanceOf(NoLeaderException.class);
        }
    }

    @Test
    void anErrorInARoundFailsItsReadsAndTheNextRoundRuns() {
        try (var readIndex = new ReadIndex(
                () -> {
                    throw new OutOfMemoryError("for the test");
                },
                "coordination",
                null,
                1_000)) {
            for (int read = 0; read < 2; read++) {
                assertThat(CompletableFuture.supplyAsync(readIndex::confirm))
                        .failsWithin(Duration.ofSeconds(30))
                        .withThrowableThat()
                        .withCauseInstanceOf(NoLeaderException.class);
            }
        }
    }
}
