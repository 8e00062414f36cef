package io.holdfast.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {

    /** Starts the task often enough that its thread sometimes runs before {@code start} has returned. */
    private static final int STARTS = 2_000;

    private final PeriodicScheduler scheduler = new PeriodicScheduler();

    @Test
    void theTaskRunsEvenIfItsThreadStartsImmediately() throws InterruptedException {
        var done = new Semaphore(0);
        var periodicTask = every(PeriodicWork.HEALTH, Duration.ofHours(1), done::release);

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
    void roundThatThrowsAnErrorIsRetriedAndMeasured() throws InterruptedException {
        var tried = new Semaphore(0);
        var periodicTask = scheduler.task(PeriodicWork.GROUP_TIMERS, () -> {
            tried.release();
            throw new StackOverflowError("this time as well");
        });

        periodicTask.start();

        assertThat(tried.tryAcquire(3, 20, TimeUnit.SECONDS)).isTrue();
        periodicTask.stop();
        var meters = new SimpleMeterRegistry();
        scheduler.bindTo(meters);
        assertThat(meters.get("holdfast.periodic.task")
                        .tag("task", "group-timers")
                        .functionTimer()
                        .count())
                .isGreaterThanOrEqualTo(2);
    }

    @Test
    void roundIsRetriedEvenIfItsFailureCannotBeLogged() throws InterruptedException {
        var tried = new Semaphore(0);
        var periodicTask = scheduler.task(PeriodicWork.GROUP_TIMERS, () -> {
            tried.release();
            Thread.currentThread().interrupt();
            throw new IllegalStateException() {
                @Override
                public String getMessage() {
                    throw new OutOfMemoryError();
                }
            };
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
        var task = every(PeriodicWork.HEALTH, Duration.ZERO, () -> {
            worker.complete(Thread.currentThread());
            finished.join();
            interrupted.add(Thread.currentThread().isInterrupted());
        });
        task.start();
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
        var task = every(PeriodicWork.HEALTH, Duration.ofHours(1), () -> firstRound.complete(System.nanoTime()));
        long started = System.nanoTime();

        task.startAfter(delay);
        try {
            assertThat(firstRound.get(30, TimeUnit.SECONDS) - started).isGreaterThanOrEqualTo(delay.toNanos());
        } finally {
            task.stop();
        }
    }

    @Test
    void requestDuringARoundAdvancesTheNext() throws InterruptedException {
        var started = new Semaphore(0);
        var requested = new CompletableFuture<Boolean>();
        var task = every(PeriodicWork.HEALTH, Duration.ofHours(1), () -> {
            started.release();
            requested.join();
        });
        task.start();
        started.acquire();

        task.runWithin(Duration.ZERO);
        requested.complete(true);

        assertThat(started.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        task.stop();
    }

    @Test
    void stopInterruptsOnlyItsOwnTask() throws Exception {
        var started = new Semaphore(0);
        var wasInterrupted = new CompletableFuture<Boolean>();
        var hanging = scheduler.task(PeriodicWork.ADDRESSES, () -> {
            started.release();
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        });
        var next = scheduler.task(PeriodicWork.REBUILD, () -> wasInterrupted.complete(Thread.interrupted()));
        hanging.start();
        started.acquire();
        next.start();

        hanging.stop();

        assertThat(wasInterrupted.get(30, TimeUnit.SECONDS)).isFalse();
        next.stop();
    }

    private PeriodicTask every(PeriodicWork work, Duration pause, Runnable round) {
        return scheduler.selfPaced(work, () -> {
            round.run();
            return pause;
        });
    }
}
