package io.holdfast.concurrent;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Runs a task repeatedly with a delay between rounds, on a dedicated thread, until it is stopped. A round that fails
 * is logged and retried.
 */
public final class PeriodicTask implements SmartLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);

    private final String name;
    private final Duration pauseAfterFailure;
    private final Supplier<Duration> round;
    private volatile @Nullable Thread thread;

    private PeriodicTask(String name, Duration pauseAfterFailure, Supplier<Duration> round) {
        this.name = name;
        this.pauseAfterFailure = pauseAfterFailure;
        this.round = round;
    }

    /**
     * @param name the name of the thread, also used in log messages
     * @param pause the delay between the end of one round and the start of the next
     */
    public PeriodicTask(String name, Duration pause, Runnable round) {
        this(name, pause, () -> {
            round.run();
            return pause;
        });
    }

    /** Creates a task in which each round returns the delay before the next round. */
    public static PeriodicTask selfPaced(String name, Duration pauseAfterFailure, Supplier<Duration> round) {
        return new PeriodicTask(name, pauseAfterFailure, round);
    }

    @Override
    public void start() {
        startAfter(Duration.ZERO);
    }

    /** Starts the task, with a delay before its first round. */
    public void startAfter(Duration delay) {
        // Not a virtual thread: each sleep would wake three other threads, and the Redis client can pin one of the few
        // carriers.
        startOn(Thread.ofPlatform().daemon(), delay);
    }

    /** Starts the task on a virtual thread, which suits a task that finishes soon. */
    public void startVirtual() {
        startOn(Thread.ofVirtual(), Duration.ZERO);
    }

    private void startOn(Thread.Builder builder, Duration delay) {
        var starting = builder.name(name).unstarted(() -> run(delay));
        // The loop runs while this field is set, so it must be set before the thread starts.
        thread = starting;
        starting.start();
    }

    /** Prevents further rounds. Unlike {@link #stop}, this does not interrupt the current one. */
    public void finish() {
        thread = null;
    }

    @Override
    public void stop() {
        var running = thread;
        thread = null;
        if (running != null) {
            running.interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return thread != null;
    }

    private void run(Duration delay) {
        try {
            Thread.sleep(delay);
            while (isRunning()) {
                Thread.sleep(attempt());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Duration attempt() {
        try {
            return round.get();
        } catch (RuntimeException e) {
            if (e instanceof TransientFailure) {
                LOG.debug("periodic task {} was aborted and will be retried: {}", name, e.getMessage());
            } else if (isRunning()) {
                LOG.warn("periodic task {} failed and will be retried", name, e);
            }
        }
        return pauseAfterFailure;
    }
}
