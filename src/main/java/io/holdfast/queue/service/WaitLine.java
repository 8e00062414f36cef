package io.holdfast.queue.service;

import io.holdfast.concurrent.Timeouts;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The receives that wait on this node for the same shards, in the order of their arrival. One available message is
 * reserved for each of them in that order, and a receive may take only what the earlier ones leave.
 */
final class WaitLine {

    /** The allowance of a receive that nobody precedes. */
    static final long UNLIMITED = Long.MAX_VALUE;

    /** How long a receive that does not wait lets earlier ones go first, in case they are blocked. */
    private static final long YIELD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A waiter is invited only once, because a receive that is committed in vain still stores its result. */
    private enum Invitation {
        NONE,
        SENT,
        ACCEPTED,
        FAILED
    }

    private final LongSupplier available;
    private final Set<Waiter> waiters = new LinkedHashSet<>();

    /** @param available the number of messages that can be received now; must not block */
    WaitLine(LongSupplier available) {
        this.available = available;
    }

    /** A waiting receive. No message is missed between its creation and {@link #close}. */
    final class Waiter implements AutoCloseable {

        private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
        private final Runnable onClose;
        private CompletableFuture<Boolean> signal = new CompletableFuture<>();
        private boolean isSleeping;
        private Invitation invitation = Invitation.NONE;

        private Waiter(Runnable onClose) {
            this.onClose = onClose;
        }

        /**
         * Waits until there may be a message for this receive, or the timeout expires.
         *
         * @return whether that message is still being committed; see {@link #invite}
         */
        boolean await(long nanos) {
            synchronized (WaitLine.this) {
                isSleeping = true;
                if (invitation == Invitation.ACCEPTED) {
                    invitation = Invitation.FAILED;
                }
            }
            awaitDone(signal, nanos);
            synchronized (WaitLine.this) {
                signal = new CompletableFuture<>();
                isSleeping = false;
                if (invitation == Invitation.SENT) {
                    invitation = Invitation.ACCEPTED;
                }
                return invitation == Invitation.ACCEPTED;
            }
        }

        /** The number of messages that this receive may take now. */
        long allowance() {
            return allowanceOf(this);
        }

        @Override
        public void close() {
            synchronized (WaitLine.this) {
                waiters.remove(this);
            }
            closed.complete(true);
            onClose.run();
            wake();
        }
    }

    synchronized Waiter enter(Runnable onClose) {
        var waiter = new Waiter(onClose);
        waiters.add(waiter);
        return waiter;
    }

    /** The number of messages that a new receive may take now. */
    long allowance() {
        return size() == 0 ? UNLIMITED : allowanceOf(null);
    }

    private long allowanceOf(@Nullable Waiter receive) {
        long messages = available.getAsLong();
        synchronized (this) {
            long ahead = waiters.stream()
                    .takeWhile(waiter -> !waiter.equals(receive))
                    .limit(messages + 1)
                    .count();
            return ahead == 0 ? UNLIMITED : Math.max(0, messages - ahead);
        }
    }

    /** Waits until the present waiters have taken their messages. */
    void yieldToWaiters() {
        long end = System.nanoTime() + YIELD_NANOS;
        for (var waiter : wake(available.getAsLong())) {
            // The waiter stays if a receive at another node has taken its message.
            while (!waiter.closed.isDone()
                    && available.getAsLong() > 0
                    && end - System.nanoTime() > 0
                    && !Thread.currentThread().isInterrupted()) {
                awaitDone(waiter.closed, RECHECK_NANOS);
            }
        }
    }

    /** Wakes the waiters for which there are messages. */
    void wake() {
        if (size() > 0) {
            var unused = wake(available.getAsLong());
        }
    }

    /** Wakes and returns the first waiters. One that is checking the shards checks again, since it may have been too early. */
    synchronized List<Waiter> wake(long count) {
        var first = waiters.stream().limit(count).toList();
        first.forEach(waiter -> waiter.signal.complete(true));
        return first;
    }

    /** Wakes the next waiters for messages that are about to be committed, so that their receives share that commit. */
    synchronized void invite(long messages) {
        waiters.stream()
                .takeWhile(waiter -> waiter.invitation != Invitation.FAILED)
                .filter(waiter -> waiter.invitation == Invitation.NONE)
                .limit(messages)
                .forEach(waiter -> {
                    waiter.invitation = Invitation.SENT;
                    waiter.signal.complete(true);
                });
    }

    synchronized int size() {
        return waiters.size();
    }

    synchronized int sleeping() {
        return (int) waiters.stream().filter(waiter -> waiter.isSleeping).count();
    }

    private void awaitDone(CompletableFuture<?> future, long nanos) {
        try {
            var unused = Timeouts.await(future, nanos);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
