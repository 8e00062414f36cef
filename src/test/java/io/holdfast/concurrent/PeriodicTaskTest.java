package io.holdfast.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {

    /** Starts the task often enough that its thread sometimes runs before {@code start} has returned. */
    private static final int STARTS = 2_000;

    @Test
    void theTaskRunsEvenIfItsThreadStartsImmediately() throws InterruptedException {
        var done = new Semaphore(0);
        var periodicTask = new PeriodicTask("often", Duration.ofHours(1), done::release);

        for (int start = 1; start <= STARTS; start++) {
            periodicTask.start();
            assertThat(done.tryAcquire(20, TimeUnit.SECONDS))
                    .as("start " + start)
                    .isTrue();
            periodicTask.stop();
        }

        assertThat(periodicTask.isRunning()).isFalse();
    }

    @Test
    void aFailedRoundIsRetried() throws InterruptedException {
        var tried = new Semaphore(0);
        var periodicTask = new PeriodicTask("failing", Duration.ofMillis(1), () -> {
            tried.release();
            throw new IllegalStateException("this time as well");
        });

        periodicTask.start();

        assertThat(tried.tryAcquire(3, 20, TimeUnit.SECONDS)).isTrue();
        periodicTask.stop();
    }

    @Test
    void finishEndsTheTaskWithoutInterruptingTheCurrentRound() throws Exception {
        var worker = new CompletableFuture<Thread>();
        var finished = new CompletableFuture<Boolean>();
        var interrupted = new CopyOnWriteArrayList<Boolean>();
        var task = new PeriodicTask("finishing", Duration.ZERO, () -> {
            worker.complete(Thread.currentThread());
            finished.join();
            interrupted.add(Thread.currentThread().isInterrupted());
        });
        task.startVirtual();
        var thread = worker.get(30, TimeUnit.SECONDS);

        task.finish();
        finished.complete(true);

        assertThat(thread.join(Duration.ofSeconds(30))).isTrue();
        assertThat(interrupted).containsExactly(false);
    }

    @Test
    void firstRoundWaitsForTheInitialDelay() throws Exception {
        var delay = Duration.ofMillis(50);
        var firstRound = new CompletableFuture<Long>();
        var task = new PeriodicTask("delayed", Duration.ofHours(1), () -> firstRound.complete(System.nanoTime()));
        long started = System.nanoTime();

        task.startAfter(delay);
        try {
            assertThat(firstRound.get(30, TimeUnit.SECONDS) - started).isGreaterThanOrEqualTo(delay.toNanos());
        } finally {
            task.stop();
        }
    }
}
