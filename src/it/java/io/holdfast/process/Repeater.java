package io.holdfast.process;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Repeats an action in the background until it is closed. Closing throws if the action has failed. */
final class Repeater implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final List<CompletableFuture<Void>> loops;
    private volatile boolean isClosed;

    Repeater(Runnable action) {
        this(1, PAUSE, action);
    }

    Repeater(int threads, Duration pause, Runnable action) {
        Runnable loop = () -> {
            while (!isClosed) {
                action.run();
                LockSupport.parkNanos(pause.toNanos());
            }
        };
        loops = Stream.generate(() -> CompletableFuture.runAsync(loop, Thread::startVirtualThread))
                .limit(threads)
                .toList();
    }

    @Override
    public void close() {
        isClosed = true;
        CompletableFuture.allOf(loops.toArray(CompletableFuture<?>[]::new)).join();
    }
}
