package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Threads that compete for a few locks while a test injects faults. They check exclusion and the order of tokens. */
final class LockLoad {

    private static final int LOCKS = 3;
    private static final int THREADS_PER_LOCK = 4;

    private final List<Future<?>> threads = new ArrayList<>();
    private final List<AtomicLong> cycles = new ArrayList<>();
    private volatile boolean isStopped;

    LockLoad(Holdfast holdfast) {
        for (int number = 0; number < LOCKS; number++) {
            var lock = holdfast.locks().lock("load-" + number);
            var inside = new AtomicInteger();
            var lastToken = new AtomicLong();
            for (int thread = 0; thread < THREADS_PER_LOCK; thread++) {
                var count = new AtomicLong();
                cycles.add(count);
                threads.add(Waits.async(() -> {
                    while (!isStopped) {
                        lock.lock();
                        assertEquals(1, inside.incrementAndGet());
                        assertTrue(lock.token() > lastToken.getAndSet(lock.token()));
                        Waits.sleep(5);
                        inside.decrementAndGet();
                        lock.unlock();
                        count.incrementAndGet();
                    }
                    return null;
                }));
            }
        }
    }

    /** Waits until each thread has held its lock again, or has failed. */
    void awaitProgress() {
        for (var count : cycles) {
            long before = count.get();
            eventually(() -> count.get() > before + 1 || threads.stream().anyMatch(Future::isDone));
        }
    }

    /** Stops the threads, and throws the first failure. */
    void stop() throws ExecutionException, InterruptedException {
        isStopped = true;
        eventually(() -> threads.stream().allMatch(Future::isDone));
        for (var thread : threads) {
            thread.get();
        }
    }
}
