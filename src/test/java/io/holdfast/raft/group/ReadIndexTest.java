package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A read has no timeout of its own, so it must complete or fail however the confirmation round ends. */
@Timeout(60)
class ReadIndexTest {

    @Test
    void onALongLinkALaterReadRunsItsOwnRoundWhileTheFirstIsPending() {
        var rounds = new Semaphore(0);
        var division = new CompletableFuture<RaftServer.Division>();
        Supplier<RaftServer.Division> pending = () -> {
            rounds.release();
            return division.join();
        };
        try (var readIndex = new ReadIndex(pending, "coordination", null, 1_000, () -> null)) {
            readIndex.pipeline(Duration.ofMillis(1));
            for (int read = 0; read < 2; read++) {
                var index = CompletableFuture.supplyAsync(readIndex::confirm, Thread::startVirtualThread);
                Eventually.until(rounds::tryAcquire, "no round has started");
                assertThat(index).isNotDone();
            }
        } finally {
            division.complete(null);
        }
    }

    @Test
    void aReadAfterCloseIsRejected() {
        var readIndex = new ReadIndex(() -> null, "coordination", null, 1_000, () -> null);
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
                1_000,
                () -> null)) {
            for (int read = 0; read < 2; read++) {
                assertThat(CompletableFuture.supplyAsync(readIndex::confirm))
                        .failsWithin(Duration.ofSeconds(30))
                        .withThrowableThat()
                        .withCauseInstanceOf(NoLeaderException.class);
            }
        }
    }
}
