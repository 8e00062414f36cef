package io.holdfast.client;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Limits the concurrent attempts of one kind of request, and so their connections. Others wait in order of arrival. */
final class Bulkhead {

    static final int SLOTS = 64;

    private final Set<CompletableFuture<Void>> waiting = new LinkedHashSet<>();
    private int used;
    private volatile long progressNanos = System.nanoTime();

    /**
     * Takes a slot. Waiting counts against the request's timeout only since the last definite response to another
     * request, so a burst of any size succeeds, while an outage fails all calls in time.
     *
     * @param wait the deadline of the caller, which is never postponed
     * @return the postponed timeout, or null if time ran out
     */
    @Nullable
    Wait enter(Wait timeout, Wait wait, long graceNanos) throws InterruptedException {
        CompletableFuture<Void> turn;
        synchronized (this) {
            if (used < SLOTS) {
                used++;
                return timeout;
            }
            turn = new CompletableFuture<>();
            waiting.add(turn);
        }
        long arrivalNanos = System.nanoTime();
        boolean isAdmitted = false;
        try {
            while (!isAdmitted) {
                long nanos = wait.cap(postponed(timeout, arrivalNanos).remainingNanos(), graceNanos);
                if (nanos <= 0) {
                    return null;
                }
                isAdmitted = wait.await(turn, nanos);
            }
            return postponed(timeout, arrivalNanos);
        } finally {
            if (!isAdmitted) {
                abandon(turn);
            }
        }
    }

    private Wait postponed(Wait timeout, long arrivalNanos) {
        return new Wait(timeout.beginNanos() + Math.max(0, progressNanos - arrivalNanos), timeout.nanos(), true);
    }

    private synchronized void abandon(CompletableFuture<Void> turn) {
        if (!waiting.remove(turn)) {
            leave();
        }
    }

    /** Records a definite response. */
    void onProgress() {
        progressNanos = System.nanoTime();
    }

    synchronized void leave() {
        var turns = waiting.iterator();
        if (turns.hasNext()) {
            turns.next().complete(null);
            turns.remove();
        } else {
            used--;
        }
    }
}
