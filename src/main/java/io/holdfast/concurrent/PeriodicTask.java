package io.holdfast.concurrent;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/** One entry of {@link PeriodicWork}, which runs until it is stopped. A round that fails is logged and retried. */
public final class PeriodicTask implements SmartLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);

    private final PeriodicWork work;
    private final PeriodicThread thread;
    private final LongSupplier round;

    /** @param round returns the {@link System#nanoTime} of the next round */
    PeriodicTask(PeriodicWork work, PeriodicThread thread, LongSupplier round) {
        this.work = work;
        this.thread = thread;
        this.round = round;
    }

    /** Runs a part of a round for each item, so that a failure for one does not affect the others. */
    public static <T> void forEach(PeriodicWork work, Iterable<T> items, Consumer<T> part) {
        for (var item : items) {
            try {
                part.accept(item);
            } catch (RuntimeException | Error e) {
                log(work, e);
            }
        }
    }

    @Override
    public void start() {
        startAfter(Duration.ZERO);
    }

    /** Starts the task, with a delay before its first round. */
    public void startAfter(Duration delay) {
        thread.add(this, System.nanoTime() + delay.toNanos());
    }

    /** Ensures that another round starts after this delay at the latest. */
    public void runWithin(Duration delay) {
        thread.advance(this, System.nanoTime() + delay.toNanos());
    }

    /** Prevents further rounds. Unlike {@link #stop}, this does not interrupt the current one. */
    public void finish() {
        thread.remove(this);
    }

    @Override
    public void stop() {
        finish();
        thread.interrupt(this);
    }

    @Override
    public boolean isRunning() {
        return thread.contains(this);
    }

    PeriodicWork work() {
        return work;
    }

    /** Returns the {@link System#nanoTime} of the next round. */
    long runRound() {
        try {
            return round.getAsLong();
        } catch (RuntimeException | Error e) {
            if (isRunning()) {
                log(work, e);
            }
            return thread.nextMultipleNanos(work.period());
        }
    }

    private static void log(PeriodicWork work, Throwable failure) {
        if (failure instanceof TransientFailure || Thread.currentThread().isInterrupted()) {
            LOG.debug("periodic task {} was aborted and will be retried: {}", work.label(), failure.getMessage());
        } else {
            LOG.warn("periodic task {} failed and will be retried", work.label(), failure);
        }
    }
}
