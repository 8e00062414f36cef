package io.holdfast.concurrent;

/** Starts the platform threads that a running node needs for single actions. */
public final class PlatformThreads {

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
}
