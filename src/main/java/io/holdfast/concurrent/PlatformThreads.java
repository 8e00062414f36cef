package io.holdfast.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Starts the platform threads that a running node needs for single actions. */
public final class PlatformThreads {

    static {
        // The JDK starts a platform thread when a virtual one first waits for a socket, and never retries if that
        // fails.
        try {
            Class.forName("sun.nio.ch.Poller");
        } catch (ClassNotFoundException _) {
            // Other JDKs may not need it.
        }
    }

    private PlatformThreads() {}

    /**
     * Runs the action on a new daemon thread. At the process's limit of threads, that is a virtual one, because an
     * action that never ran would block its successors for good.
     */
    public static Thread start(String name, Runnable action) {
        try {
            return Thread.ofPlatform().daemon().name(name).start(action);
        } catch (OutOfMemoryError _) {
            return Thread.ofVirtual().name(name).start(action);
        }
    }

    /** Returns an executor that acts like {@link #start}, but reuses its idle threads. */
    public static Executor pool(String name) {
        var pool = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name(name).factory());
        return action -> {
            try {
                pool.execute(action);
            } catch (OutOfMemoryError _) {
                Thread.ofVirtual().name(name).start(action);
            }
        };
    }

    /** Tests whether the process has reached its limit, by starting a thread. */
    public static boolean areExhausted() {
        return start("limit-check", () -> {}).isVirtual();
    }
}
