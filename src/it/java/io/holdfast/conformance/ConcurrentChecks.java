package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DynamicTest;
import org.opentest4j.TestAbortedException;

/** Runs checks that mostly wait at the same time, and reports each as a test. */
final class ConcurrentChecks {

    interface Check {
        void run() throws Exception;
    }

    private final ExecutorService threads =
            Executors.newFixedThreadPool(Integer.getInteger("holdfast.concurrency", 16));
    private final List<DynamicTest> tests = new ArrayList<>();
    private final Phaser running = new Phaser(1);

    void add(String name, Check check) {
        running.register();
        var result = threads.submit(() -> {
            long begun = System.nanoTime();
            try {
                check.run();
            } finally {
                running.arriveAndDeregister();
            }
            System.out.printf("%s passed in %d s%n", name, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun));
            return null;
        });
        tests.add(DynamicTest.dynamicTest(name, () -> {
            try {
                result.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof TestAbortedException skipped) {
                    throw skipped;
                }
                System.out.println(name + " FAILED: " + e.getCause());
                throw new AssertionError(name + ": " + e.getCause().getMessage(), e.getCause());
            }
        }));
    }

    /** Waits until the checks that were added so far have ended. */
    void awaitAll() {
        running.arriveAndAwaitAdvance();
    }

    List<DynamicTest> tests() {
        threads.shutdown();
        assertThat(tests).as("the selected scenarios").isNotEmpty();
        return tests;
    }
}
