package io.holdfast.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each scenario runs in its own JVM, because it occupies all carriers. */
@Concurrent
class CarrierWatchdogTest {

    private static final int CARRIERS = 2;
    private static final Duration TICK = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final VirtualThreadSchedulerMXBean SCHEDULER =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    private static final Semaphore INITIALIZATION = new Semaphore(0);

    enum Scenario {
        DEADLOCK_IN_CLASS_INITIALIZATION_IS_RESOLVED,
        ENDLESS_COMPUTATIONS_DO_NOT_STARVE_OTHER_THREADS,
        OVERLOAD_ADDS_NO_CARRIERS
    }

    @ParameterizedTest
    @EnumSource
    void scenarioPasses(Scenario scenario, @TempDir Path directory) throws IOException, InterruptedException {
        var output = directory.resolve("output.txt");
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djdk.virtualThreadScheduler.parallelism=" + CARRIERS,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName(),
                        scenario.name())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        process.waitFor(TIMEOUT.multipliedBy(2));

        assertThat(process.destroyForcibly().waitFor())
                .as(Files.readString(output))
                .isZero();
    }

    static void main(String[] arguments) throws InterruptedException {
        var watchdog = new CarrierWatchdog();
        switch (Scenario.valueOf(arguments[0])) {
            case DEADLOCK_IN_CLASS_INITIALIZATION_IS_RESOLVED -> deadlock(watchdog);
            case ENDLESS_COMPUTATIONS_DO_NOT_STARVE_OTHER_THREADS -> endlessComputations(watchdog);
            case OVERLOAD_ADDS_NO_CARRIERS -> overload(watchdog);
        }
        await("the normal parallelism", watchdog::tick, () -> SCHEDULER.getParallelism() == CARRIERS);
    }

    private static final class SlowToInitialize {

        static {
            INITIALIZATION.acquireUninterruptibly();
        }

        static void use() {}
    }

    private static void deadlock(CarrierWatchdog watchdog) throws InterruptedException {
        var requests = new ArrayList<Thread>();
        for (int i = 0; i < 20; i++) {
            requests.add(Thread.startVirtualThread(() -> SlowToInitialize.use()));
        }
        awaitAllCarriersOccupied();
        occupyAllQueues();
        var owner = Thread.startVirtualThread(INITIALIZATION::release);
        assertThat(owner.join(TICK.multipliedBy(10)))
                .as("progress without the watchdog")
                .isFalse();

        await("the requests", watchdog::tick, () -> requests.stream().noneMatch(Thread::isAlive));
    }

    private static void endlessComputations(CarrierWatchdog watchdog) throws InterruptedException {
        var stopped = new AtomicBoolean();
        for (int i = 0; i < CARRIERS; i++) {
            Thread.startVirtualThread(() -> spinUntil(stopped::get));
        }
        awaitAllCarriersOccupied();
        occupyAllQueues();
        var request = Thread.startVirtualThread(() -> {});

        await("the request", watchdog::tick, () -> !request.isAlive());
        stopped.set(true);
    }

    /** Threads are always queued, and one of them starts between any two ticks. */
    private static void overload(CarrierWatchdog watchdog) throws InterruptedException {
        var mayFinish = new Semaphore(0);
        var started = new Semaphore(0);
        var finished = new CountDownLatch(30);
        for (int i = 0; i < 30; i++) {
            Thread.startVirtualThread(() -> {
                started.release();
                spinUntil(mayFinish::tryAcquire);
                finished.countDown();
            });
        }
        started.acquire(CARRIERS);
        for (int i = 0; i < 20; i++) {
            mayFinish.release();
            started.acquire();
            watchdog.tick();
            assertThat(SCHEDULER.getParallelism()).isEqualTo(CARRIERS);
        }
        mayFinish.release(10);
        finished.await();
    }

    /** Threads submit to different queues. A task that enters an empty one would start a carrier by itself. */
    private static void occupyAllQueues() throws InterruptedException {
        Runnable submit = () -> Thread.startVirtualThread(() -> {});
        submit.run();
        for (int i = 0; i < 100; i++) {
            Thread.ofPlatform().start(submit).join();
        }
    }

    private static void awaitAllCarriersOccupied() throws InterruptedException {
        await("occupied carriers", () -> {}, () -> SCHEDULER.getMountedVirtualThreadCount() == CARRIERS);
    }

    private static void await(String goal, Runnable tick, BooleanSupplier isReached) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!isReached.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).as("time left for " + goal).isPositive();
            tick.run();
            Thread.sleep(TICK);
        }
    }

    private static void spinUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            Thread.onSpinWait();
        }
    }
}
