package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/** A driver whose operations are timed in this JVM. */
abstract class LocalDriver implements FeatureDriver {

    /** What a trial repeats. It fails if its result is wrong. */
    interface Operation {
        void run() throws Exception;
    }

    /** Returns the operation, or null if the interface lacks the feature. */
    abstract @Nullable Operation operation(Feature feature, int size, Cleanup cleanup) throws Exception;

    @Override
    public final Optional<Trial> prepare(Feature feature, int size, Cleanup cleanup) throws Exception {
        return Optional.ofNullable(operation(feature, size, cleanup))
                .map(operation -> time -> medianMillis(operation, time));
    }

    private static double medianMillis(Operation operation, Duration time) throws Exception {
        var millis = DoubleStream.builder();
        long end = System.nanoTime() + time.toNanos();
        long finish;
        do {
            long start = System.nanoTime();
            operation.run();
            finish = System.nanoTime();
            millis.add((finish - start) / 1e6);
        } while (finish - end < 0);
        return Ratios.median(millis.build().sorted().toArray());
    }

    static Operation concurrently(int callers, Workers.Work call) {
        return callers == 1 ? () -> call.by(0) : () -> Workers.run(callers, call);
    }

    static void expect(int expected, int actual) throws IOException {
        if (actual != expected) {
            throw new IOException("expected " + expected + ", but got " + actual);
        }
    }
}
