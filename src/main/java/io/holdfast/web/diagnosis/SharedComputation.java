package io.holdfast.web.diagnosis;

import io.holdfast.concurrent.PlatformThreads;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a computation on demand, at most once at a time, so that callers neither repeat it nor wait for it long. */
final class SharedComputation<T> {

    /** @param startNanos when the computation began */
    record Result<T>(T value, long startNanos) {
        Duration age() {
            return Duration.ofNanos(System.nanoTime() - startNanos);
        }
    }

    private record Run(Thread thread, long startNanos) {}

    private final String name;
    private final Supplier<T> computation;
    private final Duration reuse;
    private final Duration timeout;
    private @Nullable Run run;
    private volatile @Nullable Result<T> latest;

    /**
     * @param reuse for how long after the start of a run no other one starts
     * @param timeout for how long after the start of a run callers wait for it
     */
    SharedComputation(String name, Supplier<T> computation, Duration reuse, Duration timeout) {
        this.name = name;
        this.computation = computation;
        this.reuse = reuse;
        this.timeout = timeout;
    }

    /** Returns the latest result, which is an earlier one if the current run is slow or fails; null if there is none. */
    @Nullable
    Result<T> get() {
        var current = currentRun();
        try {
            var unused = current.thread().join(timeout.minusNanos(System.nanoTime() - current.startNanos()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return latest;
    }

    /** Returns the latest result without starting a run; null if there is none. */
    @Nullable
    Result<T> latest() {
        return latest;
    }

    private synchronized Run currentRun() {
        long now = System.nanoTime();
        if (run == null || (!run.thread().isAlive() && now - run.startNanos() >= reuse.toNanos())) {
            // Not a virtual thread, which would occupy one of the few carriers while it visits thousands of queues.
            var thread = PlatformThreads.start(name, () -> latest = new Result<>(computation.get(), now));
            run = new Run(thread, now);
        }
        return run;
    }
}
