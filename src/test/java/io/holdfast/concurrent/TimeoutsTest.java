package io.holdfast.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TimeoutsTest {

    private static final long HOUR = Duration.ofHours(1).toNanos();

    private final CompletableFuture<String> future = new CompletableFuture<>();

    @Test
    void aWaitEndsWhenItsFutureCompletes() throws Exception {
        var wait = waiting(Long.MAX_VALUE);

        future.complete("done");

        assertThat(wait.get()).isTrue();
    }

    @Test
    void aFailedFutureEndsTheWait() throws Exception {
        var wait = waiting(HOUR);

        future.cancel(false);

        assertThat(wait.get()).isTrue();
    }

    @Test
    void aZeroTimeoutReturnsImmediately() throws Exception {
        assertThat(Timeouts.await(future, 0)).isFalse();
        assertThat(Timeouts.await(CompletableFuture.completedFuture(1), -1)).isTrue();
    }

    @Test
    void aShortWaitTimesOutDuringALongOneWithoutCompletingTheFuture() throws Exception {
        var longWait = waiting(HOUR);

        for (int i = 0; i < 20; i++) {
            assertThat(Timeouts.await(future, 1_000_000)).isFalse();
        }

        assertThat(future).isNotDone();
        assertThat(longWait).isNotDone();
        future.complete("done");
        assertThat(longWait.get()).isTrue();
    }

    @Test
    void aWaitCanBeInterrupted() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> Timeouts.await(future, HOUR)).isInstanceOf(InterruptedException.class);
    }

    /** Blocks until another thread is waiting for the future. */
    private Future<Boolean> waiting(long nanos) {
        var wait = new FutureTask<>(() -> Timeouts.await(future, nanos));
        var thread = Thread.startVirtualThread(wait);
        Eventually.until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return wait;
    }
}
