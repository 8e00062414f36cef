package io.holdfast.startup;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes log records on a separate thread, so that a blocked output does not stop the threads that log. While the
 * output works, callers wait for their record: unlike with Logback's {@code AsyncAppender}, the last lines appear even
 * if the process is then halted or killed. After a timeout, no caller waits until the backlog has been written.
 */
final class TimeLimitedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {

    static final int BACKLOG_MAX = 4_096;

    private static final long STOP_MILLIS = 2_000;

    private final Appender<ILoggingEvent> output;
    private final Duration timeout;
    private final AtomicLong dropped = new AtomicLong();
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(BACKLOG_MAX),
            Thread.ofPlatform().daemon().name("log-writer").factory(),
            this::replaceOldest);

    /** The write of the last record that no caller waits for. */
    private volatile Future<?> backlog = CompletableFuture.completedFuture(null);

    TimeLimitedAppender(Appender<ILoggingEvent> output, Duration timeout) {
        this.output = output;
        this.timeout = timeout;
        setContext(output.getContext());
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        // Patterns such as %line need the caller's stack.
        event.getCallerData();
        var write = writer.submit(() -> write(event));
        if (!backlog.isDone() || !completesInTime(write)) {
            backlog = write;
        }
    }

    private boolean completesInTime(Future<?> write) {
        boolean isInterrupted = Thread.interrupted();
        try {
            write.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException _) {
            isInterrupted = true;
            return false;
        } catch (ExecutionException | TimeoutException | CancellationException _) {
            return false;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Keeps the newest records, which explain an exit. */
    private void replaceOldest(Runnable write, ThreadPoolExecutor executor) {
        while (!executor.getQueue().offer(write)) {
            if (executor.getQueue().poll() instanceof Future<?> oldest) {
                oldest.cancel(false);
                dropped.incrementAndGet();
            }
        }
    }

    private void write(ILoggingEvent event) {
        long count = dropped.getAndSet(0);
        if (count > 0) {
            var logger = ((LoggerContext) getContext()).getLogger(TimeLimitedAppender.class);
            var message = count + " log records were dropped, because their output was blocked";
            output.doAppend(new LoggingEvent(Logger.FQCN, logger, Level.WARN, message, null, null));
        }
        output.doAppend(event);
    }

    @Override
    public void stop() {
        super.stop();
        writer.shutdown();
        try {
            // Stopping a blocked output would block as well.
            if (writer.awaitTermination(STOP_MILLIS, TimeUnit.MILLISECONDS)) {
                output.stop();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
