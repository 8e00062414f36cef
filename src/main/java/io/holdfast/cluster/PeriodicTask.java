package io.holdfast.cluster;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Repeats a task with a pause in between, on a thread of its own, while the server runs. A failed round is logged, and the next one
 * tries again.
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
     * @param name for the thread and the log
     * @param pause between the end of one round and the start of the next
     */
    public PeriodicTask(String name, Duration pause, Runnable round) {
        this(name, pause, () -> {
            round.run();
            return pause;
        });
    }

    /** A task whose rounds return the pause before the next. */
    public static PeriodicTask selfPaced(String name, Duration pauseAfterFailure, Supplier<Duration> round) {
        return new PeriodicTask(name, pauseAfterFailure, round);
    }

    @Override
    public void start() {
        // Not a virtual thread: its sleep would wake three others, and the Redis client can pin one of few carriers.
        var starting = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
        // The loop runs while this field is set, so it must be set before the thread starts.
        thread = starting;
        starting.start();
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

    private void run() {
        try {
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
        } catch (ClusterException e) {
            LOG.debug("{}: a round was aborted: {}", name, e.getMessage());
        } catch (RuntimeException e) {
            if (isRunning()) {
                LOG.warn("{}: a round failed", name, e);
            }
        }
        return pauseAfterFailure;
    }
}
