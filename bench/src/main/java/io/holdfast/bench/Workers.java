package io.holdfast.bench;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs a piece of work on several threads at once. */
final class Workers {

    /** The work of one thread. */
    interface Work {
        void by(int worker) throws IOException, InterruptedException;
    }

    private Workers() {}

    /** Returns when all have finished, and fails if one of them failed. */
    static void run(int workers, Work work) throws IOException, InterruptedException {
        var failure = new AtomicReference<@Nullable Exception>();
        var threads = IntStream.range(0, workers)
                .mapToObj(worker -> Thread.ofVirtual().start(() -> {
                    try {
                        work.by(worker);
                    } catch (IOException | InterruptedException | RuntimeException e) {
                        failure.compareAndSet(null, e);
                    }
                }))
                .toList();
        for (var thread : threads) {
            thread.join();
        }
        if (failure.get() != null) {
            throw new IOException(failure.get());
        }
    }
}
