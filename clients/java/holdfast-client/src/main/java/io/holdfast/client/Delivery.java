package io.holdfast.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks for how long a received message is certainly hidden from other consumers, and extends that time. The deadline
 * is four fifths of the visibility timeout after the last confirmed request was sent, so it passes before the server's.
 */
final class Delivery {

    private final BackgroundTasks background;
    private final Duration visibility;
    private final Consumer<Duration> extension;
    private final Wait sinceArrival;
    private final CompletableFuture<Void> firstExtension = new CompletableFuture<>();
    private final Runnable loss = this::lose;

    private Wait hidden;
    private Wait timeout = Wait.NONE;
    private Runnable onLost = () -> {};
    private @Nullable Renewal renewal;
    private @Nullable Runnable onPrefetchEnded;
    private @Nullable Future<?> timer;
    private volatile boolean isStale;
    private boolean isStopped;
    private boolean isLost;

    /**
     * @param sentNanos when the first attempt of the receive was sent
     * @param extension sends an extension
     */
    Delivery(BackgroundTasks background, long sentNanos, Duration visibility, Consumer<Duration> extension) {
        this.background = background;
        this.visibility = visibility;
        this.extension = extension;
        sinceArrival = Wait.of(visibility);
        hidden = new Wait(sentNanos, sinceArrival.nanos(), true);
    }

    /** Registers the action that ends the extensions by a {@link PrefetchRenewal}. */
    synchronized void beginPrefetch(Runnable onEnded) {
        onPrefetchEnded = onEnded;
    }

    /** Ends those extensions, and returns whether the message is certainly still hidden. */
    boolean endPrefetch() {
        if (nanosUntilDeadline() <= 0) {
            awaitFirstExtension(sinceArrival);
        }
        stopPrefetchRenewal();
        return !isStale && nanosUntilDeadline() > 0;
    }

    private synchronized void stopPrefetchRenewal() {
        if (onPrefetchEnded != null) {
            onPrefetchEnded.run();
            onPrefetchEnded = null;
        }
    }

    synchronized long nanosUntilRenewal() {
        return hidden.remainingNanos() - hidden.nanos() / 3 * 2;
    }

    private synchronized long nanosUntilDeadline() {
        return hidden.remainingNanos() - hidden.nanos() / 5;
    }

    void keepHidden(Duration limit, Runnable listener) {
        long delayNanos;
        synchronized (this) {
            if (renewal != null) {
                return;
            }
            onLost = listener;
            timeout = Wait.of(limit);
            delayNanos = nanosUntilRenewal();
            renewal = new Renewal(background, visibility, this::renew, "stale-receipt", loss).startIn(delayNanos);
            background.addCloseListener(loss);
        }
        if (delayNanos <= 0) {
            awaitFirstExtension(timeout);
        }
        checkDeadline();
    }

    /** A long poll cannot be told from a delayed response, so only an extension shows how much time is left. */
    private void awaitFirstExtension(Wait limit) {
        try {
            sinceArrival.await(firstExtension, Math.min(sinceArrival.remainingNanos(), limit.remainingNanos()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void renew() {
        try {
            extend(visibility);
        } finally {
            onRenewalAttempted();
        }
    }

    void onRenewalAttempted() {
        firstExtension.complete(null);
    }

    void extend(Duration time) {
        var requested = Wait.of(time);
        try {
            extension.accept(time);
        } catch (HoldfastException e) {
            if (e.code().equals("stale-receipt")) {
                onStale();
            }
            throw e;
        }
        onExtended(requested);
    }

    void onStale() {
        isStale = true;
        stopPrefetchRenewal();
        lose();
    }

    void onExtended(Wait requested) {
        synchronized (this) {
            hidden = requested;
        }
        checkDeadline();
    }

    private void checkDeadline() {
        synchronized (this) {
            if (renewal == null || isStopped) {
                return;
            }
            if (remainingNanos() > 0) {
                cancelTimer();
                timer = background.schedule(this::checkDeadline, remainingNanos());
                return;
            }
        }
        lose();
    }

    private long remainingNanos() {
        return Math.min(nanosUntilDeadline(), timeout.remainingNanos());
    }

    boolean isLost() {
        synchronized (this) {
            if (timer == null || isStopped || remainingNanos() > 0) {
                return isLost;
            }
        }
        lose();
        return isLost();
    }

    private void lose() {
        synchronized (this) {
            if (renewal == null || isStopped) {
                return;
            }
            isLost = true;
            stop();
        }
        background.callListener(onLost);
    }

    /** Ends the extensions, if they have begun, without reporting a loss. */
    synchronized void stop() {
        stopPrefetchRenewal();
        if (renewal != null) {
            isStopped = true;
            renewal.stop();
            cancelTimer();
            background.removeCloseListener(loss);
            firstExtension.complete(null);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
