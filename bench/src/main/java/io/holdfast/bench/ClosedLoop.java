package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A load in which each thread starts its next operation when its last one has ended.
 *
 * @param pids the processes whose CPU time is counted
 * @param interval the mean time between the starts of operations, of all threads together; zero for no pauses
 */
record ClosedLoop(List<Long> pids, Duration interval, Operations operations) implements Comparison.Load {

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    /** Performs one operation and checks its result. */
    interface Operation {
        void run() throws IOException;
    }

    /** Creates the operation that a thread repeats. */
    interface Operations {
        Operation of(int thread) throws IOException;
    }

    @Override
    public Measurement run(int threads, Duration warmup, Duration measure) throws IOException, InterruptedException {
        var prepared = new ArrayList<Operation>();
        for (int thread = 0; thread < threads; thread++) {
            prepared.add(operations.of(thread));
        }
        var cpu = new CpuClock(pids);
        long from = System.nanoTime() + warmup.toNanos();
        long until = from + measure.toNanos();
        var tallies = new ArrayList<Tally>();
        var running = new ArrayList<Thread>();
        for (var operation : prepared) {
            var tally = new Tally(from, until);
            tallies.add(tally);
            // use platform threads: blocking reads cost the load generator 20% more on virtual threads
            running.add(
                    Thread.ofPlatform().daemon().start(() -> repeat(operation, interval.toNanos() * threads, tally)));
        }
        TimeUnit.NANOSECONDS.sleep(from - System.nanoTime());
        var before = cpu.read();
        TimeUnit.NANOSECONDS.sleep(until - System.nanoTime());
        var used = cpu.read().since(before);
        awaitEnd(running);
        return new Measurement(
                Tally.count(tallies), measure.toNanos() / 1e9, Tally.latencies(tallies), Latencies.UNKNOWN, used);
    }

    static void awaitEnd(List<Thread> running) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        for (var thread : running) {
            if (!thread.join(Duration.ofNanos(deadline - System.nanoTime()))) {
                running.forEach(Thread::interrupt);
                throw new IOException("an operation did not end within " + STOP_TIMEOUT.toSeconds() + " s");
            }
        }
    }

    private static void repeat(Operation operation, long periodNanos, Tally tally) {
        try {
            while (!tally.isOver(System.nanoTime())) {
                if (periodNanos > 0) {
                    awaitMultipleOf(periodNanos);
                }
                long began = System.nanoTime();
                operation.run();
                tally.record(began, System.nanoTime());
            }
        } catch (IOException | RuntimeException e) {
            tally.fail(e);
        }
    }

    private static void awaitMultipleOf(long periodNanos) {
        long due = Math.ceilDiv(System.nanoTime(), periodNanos) * periodNanos;
        while (due - System.nanoTime() > 0) {
            LockSupport.parkNanos(due - System.nanoTime());
        }
    }
}
