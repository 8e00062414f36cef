package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Future;

/** Renews a lease or a message's visibility timeout in the background until it is stopped. */
final class Renewal {

    private static final System.Logger LOG = System.getLogger(Renewal.class.getName());
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private final BackgroundTasks background;
    private final long intervalNanos;
    private final Runnable renew;
    private final String lossCode;
    private final Runnable onLost;
    private Future<?> next;
    private boolean stopped;
    private boolean isFailing;

    /**
     * @param lifetime how long one renewal lasts
     * @param lossCode the problem code that means there is nothing left to renew
     */
    Renewal(BackgroundTasks background, Duration lifetime, Runnable renew, String lossCode, Runnable onLost) {
        this.background = background;
        intervalNanos = lifetime.dividedBy(3).toNanos();
        this.renew = renew;
        this.lossCode = lossCode;
        this.onLost = onLost;
    }

    /** Schedules the first renewal early enough for a second attempt. */
    Renewal start() {
        return startIn(intervalNanos);
    }

    synchronized Renewal startIn(long delayNanos) {
        if (!stopped) {
            next = background.schedule(this::run, delayNanos);
        }
        return this;
    }

    private void run() {
        long begin = System.nanoTime();
        try {
            renew.run();
            isFailing = false;
        } catch (HoldfastException e) {
            if (!e.code().equals(lossCode)) {
                LOG.log(
                        isFailing ? Level.DEBUG : Level.WARNING,
                        "a renewal failed and will be retried: " + e.getMessage());
                isFailing = true;
            } else if (stop()) {
                background.callListener(onLost);
            }
        } catch (IllegalStateException e) {
            stop(); // the lock was released or the client was closed meanwhile
        }
        startIn((isFailing ? Math.min(RETRY_NANOS, intervalNanos) : intervalNanos) - (System.nanoTime() - begin));
    }

    /** Returns false if the renewal was already stopped. */
    synchronized boolean stop() {
        boolean wasRunning = !stopped;
        stopped = true;
        next.cancel(false);
        return wasRunning;
    }
}
