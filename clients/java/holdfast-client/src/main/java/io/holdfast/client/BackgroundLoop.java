package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Repeats a step on a dedicated thread until it is stopped. A failed step is logged and retried after a second. */
final class BackgroundLoop {

    private static final System.Logger LOG = System.getLogger(BackgroundLoop.class.getName());

    private final String description;
    private final InterruptibleTask step;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile Thread thread;
    private boolean isShielded;

    /** @param description names the loop in the log and in thread dumps, such as "watch of group web" */
    BackgroundLoop(String description, InterruptibleTask step) {
        this.description = description;
        this.step = step;
    }

    void start(Runnable onExit) {
        thread = BackgroundTasks.daemons("holdfast-" + description).newThread(() -> {
            try {
                repeat();
            } finally {
                onExit.run();
            }
        });
        thread.start();
    }

    private void repeat() {
        String lastFailure = null;
        while (!isStopped()) {
            try {
                if (lastFailure != null && stopped.await(1, TimeUnit.SECONDS)) {
                    return;
                }
                step.run();
                lastFailure = null;
            } catch (InterruptedException e) {
                LOG.log(Level.DEBUG, "the {0} was interrupted", description);
            } catch (ClientClosedException e) {
                return;
            } catch (Throwable e) { // a listener can throw anything
                var failure = e instanceof HoldfastException ? "request" : e.toString();
                var level = failure.equals(lastFailure) ? Level.DEBUG : Level.WARNING;
                LOG.log(level, "the " + description + " failed; retrying every second", e);
                lastFailure = failure;
            }
        }
    }

    boolean isStopped() {
        return stopped.getCount() == 0;
    }

    /** Runs a part of the step that {@link #interrupt()} must not disturb. */
    void runShielded(Runnable cleanup) {
        shield(true);
        Thread.interrupted();
        try {
            cleanup.run();
        } finally {
            shield(false);
        }
    }

    private synchronized void shield(boolean enabled) {
        isShielded = enabled;
    }

    /** Interrupts the current step. */
    synchronized void interrupt() {
        if (thread != null && !isShielded) {
            thread.interrupt();
        }
    }

    void stop() {
        stopped.countDown();
        interrupt();
    }

    /** Stops the loop and waits for its thread, unless the caller is that thread or is interrupted. */
    void stopAndJoin() {
        stop();
        if (Thread.currentThread() != thread) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
