package io.holdfast.cache.service;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests for one prefix on this node, and the loop that reads it for them. A request only gets the result of a
 * read that began after it joined, so sharing reads preserves linearizability.
 */
final class PrefixWatch {

    private static final Duration READ_INTERVAL = Duration.ofMillis(100);

    /** How often a watch without changes checks whether it is still needed. */
    private static final long IDLE_CHECK_NANOS = Duration.ofSeconds(5).toNanos();

    private record Waiter(@Nullable String after, CompletableFuture<PrefixView> result) {}

    private final Callable<PrefixView> reader;
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final Semaphore changes = new Semaphore(0);

    PrefixWatch(Callable<PrefixView> reader) {
        this.reader = reader;
    }

    /** Returns the first view whose state is not {@code after}. Cancelling the result withdraws the request. */
    CompletableFuture<PrefixView> join(@Nullable String after) {
        var waiter = new Waiter(after, new CompletableFuture<>());
        waiters.add(waiter);
        var unused = waiter.result().whenComplete((_, _) -> waiters.remove(waiter));
        invalidate();
        return waiter.result();
    }

    /** Causes another read. */
    void invalidate() {
        changes.release();
    }

    boolean isIdle() {
        return waiters.isEmpty();
    }

    void fail(RuntimeException failure) {
        waiters.forEach(waiter -> waiter.result().completeExceptionally(failure));
    }

    /** Reads after each change until the watch is retired. Expiry is timed, because it does not always cause an event. */
    void run(BooleanSupplier retire) throws InterruptedException {
        long readAt = System.nanoTime();
        long validNanos = 0;
        while (!retire.getAsBoolean()) {
            long left = validNanos - (System.nanoTime() - readAt);
            if (left <= 0 || changes.tryAcquire(Math.min(left, IDLE_CHECK_NANOS), TimeUnit.NANOSECONDS)) {
                changes.drainPermits();
                readAt = System.nanoTime();
                validNanos = TimeUnit.MILLISECONDS.toNanos(serve(List.copyOf(waiters)));
                Thread.sleep(READ_INTERVAL.minusNanos(System.nanoTime() - readAt));
            }
        }
    }

    /** Reads once for these requests, and returns the milliseconds until an entry expires. */
    private long serve(List<Waiter> requests) {
        try {
            var view = reader.call();
            requests.stream()
                    .filter(waiter -> !view.state().equals(waiter.after()))
                    .forEach(waiter -> waiter.result().complete(view));
            return view.validMillis();
        } catch (Exception e) {
            requests.forEach(waiter -> waiter.result().completeExceptionally(e));
            return 0;
        }
    }
}
