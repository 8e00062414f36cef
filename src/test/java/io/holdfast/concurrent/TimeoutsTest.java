package io.holdfast.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TimeoutsTest {

    private static final long HOUR = Duration.ofHours(1).toNanos();

    private final Timeouts timeouts = new Timeouts();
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
        assertThat(timeouts.await(future, 0)).isFalse();
        assertThat(timeouts.await(CompletableFuture.completedFuture(1), -1)).isTrue();
    }

    @Test
    void aShortWaitTimesOutDuringALongOneWithoutCompletingTheFuture() throws Exception {
        var longWait = waiting(HOUR);

        for (int i = 0; i < 20; i++) {
            assertThat(timeouts.await(future, 1_000_000)).isFalse();
        }

        assertThat(future).isNotDone();
        assertThat(longWait).isNotDone();
        future.complete("done");
        assertThat(longWait.get()).isTrue();
    }

    @Test
    void everyWaitTimesOutAndNoneEarly() throws Exception {
        var random = new Random(19);
        var lateness = new ArrayList<Future<Long>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 2_000; i++) {
                long nanos = 1 + random.nextLong(200_000_000);
                lateness.add(threads.submit(() -> {
                    long start = System.nanoTime();
                    assertThat(timeouts.await(future, nanos)).isFalse();
                    return System.nanoTime() - start - nanos;
                }));
            }
        }

        for (var late : lateness) {
            assertThat(late.get()).isNotNegative();
        }
    }

    @Test
    void aWaitCanBeInterrupted() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> timeouts.await(future, HOUR)).isInstanceOf(InterruptedException.class);
    }

    /** Blocks until another thread is waiting for the future. */
    private Future<Boolean> waiting(long nanos) {
        var wait = new FutureTask<>(() -> timeouts.await(future, nanos));
        var thread = Thread.startVirtualThread(wait);
        Eventually.until(() -> thread.getState() == Thread.State.WAITING);
        return wait;
    }
}
