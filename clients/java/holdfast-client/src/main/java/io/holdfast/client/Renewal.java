package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Future;

/** Renews a lock's lease or a message's visibility timeout in the background until it is stopped. */
final class Renewal {

    private static final System.Logger LOG = System.getLogger(Renewal.class.getName());

    private final BackgroundTasks background;
    private final Duration lifetime;
    private final Runnable renew;
    private final String lossCode;
    private final Runnable onLost;
    private Future<?> next;
    private boolean stopped;

    /**
     * @param lifetime how long one renewal lasts
     * @param lossCode the problem code that means there is nothing left to renew
     */
    Renewal(BackgroundTasks background, Duration lifetime, Runnable renew, String lossCode, Runnable onLost) {
        this.background = background;
        this.lifetime = lifetime;
        this.renew = renew;
        this.lossCode = lossCode;
        this.onLost = onLost;
        schedule();
    }

    /** Schedules the next renewal early enough for a second attempt. */
    private synchronized void schedule() {
        if (!stopped) {
            next = background.schedule(this::run, lifetime.dividedBy(3).toNanos());
        }
    }

    private void run() {
        try {
            renew.run();
        } catch (HoldfastException e) {
            if (!e.code().equals(lossCode)) {
                LOG.log(Level.WARNING, "a renewal failed and will be retried: " + e.getMessage());
            } else if (stop()) {
                background.callListener(onLost);
            }
        } catch (IllegalStateException e) {
            stop(); // the lock was released or the client was closed meanwhile
        }
        schedule();
    }

    /** Returns false if the renewal was already stopped. */
    synchronized boolean stop() {
        boolean wasRunning = !stopped;
        stopped = true;
        next.cancel(false);
        return wasRunning;
    }
}
