package io.holdfast.client;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Combines concurrent calls into shared requests. A call that finds no request in flight is sent at once, on its own
 * thread. Calls that arrive meanwhile go into the next request, so none shares a request that began before it.
 *
 * <p>A request that takes long, such as one to a frozen node, holds back the next one for only {@link #STALL_NANOS}.
 *
 * @param <I> what a call sends
 * @param <R> its result
 */
final class Coalescer<I, R> {

    static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The requests of one operation. */
    interface Operation<I, R> {

        /** Sends one item on the caller's thread. */
        R sendAlone(I item, Wait wait) throws InterruptedException;

        /**
         * Sends several items on a background thread, and completes or fails their calls. A call that is left incomplete
         * is then sent alone, so its item must have had no effect. An exception fails all incomplete calls.
         */
        void sendTogether(List<Call<I, R>> calls) throws InterruptedException;

        /** Returns an empty batch, which enforces the limits of one request. */
        Admission<I> newBatch();
    }

    /** Decides which items go into one request. */
    interface Admission<I> {

        /** Adds the item if it fits. A first item that does not fit is sent alone. */
        boolean tryAdd(I item);
    }

    /** One caller's item and outcome. */
    static final class Call<I, R> {

        final I item;

        /** Completed with a function that the caller's thread runs to get the result. */
        private final CompletableFuture<Wait.Call<R>> outcome = new CompletableFuture<>();

        private final Wait.Call<R> alone;

        /** Whether no request has taken the call yet, so that its caller has to watch for a stall. */
        private volatile boolean isQueued = true;

        private Call(I item, Wait.Call<R> alone) {
            this.item = item;
            this.alone = alone;
        }

        /** Lets the caller send the item alone, unless the call is complete. */
        void returnToCaller() {
            outcome.complete(alone);
        }

        /** Returns false if the caller was interrupted and will not receive the result. */
        boolean complete(R result) {
            return outcome.complete(() -> result);
        }

        void fail(RuntimeException failure) {
            outcome.completeExceptionally(failure);
        }
    }

    private final Operation<I, R> operation;
    private final BackgroundTasks background;
    private final LongSupplier nanoTime;

    private final Set<Call<I, R>> queued = new LinkedHashSet<>();

    /** Identifies the newest request, whose end starts the next one; null if that request has ended. */
    private Object inFlight;

    private long inFlightSinceNanos;

    Coalescer(Operation<I, R> operation, BackgroundTasks background) {
        this(operation, background, System::nanoTime);
    }

    Coalescer(Operation<I, R> operation, BackgroundTasks background, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.operation = operation;
        this.background = background;
    }

    /**
     * Sends an item, alone or with others, and returns its result. The deadline of {@code wait} applies only to an item
     * that is sent alone. After an interrupt, the item may have been sent.
     */
    R call(I item, Wait wait) throws InterruptedException {
        var call = new Call<I, R>(item, () -> operation.sendAlone(item, wait));
        if (beginOrEnqueue(call)) {
            return sendAlone(call);
        }
        try {
            while (!wait.await(call.outcome, call.isQueued ? STALL_NANOS : Wait.FOREVER.toNanos())) {
                overtakeStalledRequest();
            }
        } catch (InterruptedException e) {
            if (abandon(call)) {
                throw e;
            }
            Thread.currentThread().interrupt();
        }
        try {
            return call.outcome.join().call();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    private synchronized boolean beginOrEnqueue(Call<I, R> call) {
        if (queued.isEmpty() && (inFlight == null || isStalled())) {
            begin(call);
            return true;
        }
        queued.add(call);
        return false;
    }

    private synchronized boolean abandon(Call<I, R> call) {
        queued.remove(call);
        return call.outcome.cancel(false);
    }

    private void begin(Object request) {
        inFlight = request;
        inFlightSinceNanos = nanoTime.getAsLong();
    }

    private boolean isStalled() {
        return nanoTime.getAsLong() - inFlightSinceNanos >= STALL_NANOS;
    }

    private void overtakeStalledRequest() {
        List<Call<I, R>> batch;
        synchronized (this) {
            batch = isStalled() && !queued.isEmpty() ? next(inFlight) : List.of();
        }
        sendInBackground(batch);
    }

    private R sendAlone(Call<I, R> call) throws InterruptedException {
        try {
            return call.alone.call();
        } finally {
            sendInBackground(next(call));
        }
    }

    /** Begins the request that follows the given one, and returns its calls unless a single caller sends it itself. */
    private synchronized List<Call<I, R>> next(Object previous) {
        if (inFlight != previous) {
            return List.of();
        }
        if (queued.isEmpty()) {
            inFlight = null;
            return List.of();
        }
        var batch = takeBatch();
        if (batch.size() > 1) {
            begin(batch);
            return batch;
        }
        var single = batch.get(0);
        begin(single);
        single.outcome.complete(() -> sendAlone(single));
        return List.of();
    }

    /** Takes the longest prefix of the queue that fits into one request, but at least one call. */
    private List<Call<I, R>> takeBatch() {
        var batch = new ArrayList<Call<I, R>>();
        var admission = operation.newBatch();
        for (var calls = queued.iterator(); calls.hasNext(); ) {
            var call = calls.next();
            boolean fits = admission.tryAdd(call.item);
            if (fits || batch.isEmpty()) {
                batch.add(call);
                calls.remove();
                call.isQueued = false;
            }
            if (!fits) {
                break;
            }
        }
        return batch;
    }

    private void sendInBackground(List<Call<I, R>> first) {
        if (!first.isEmpty() && !background.execute(() -> sendWhileQueued(first))) {
            // No thread is available, so each caller sends its own item.
            for (var batch = first; !batch.isEmpty(); batch = next(batch)) {
                batch.forEach(Call::returnToCaller);
            }
        }
    }

    private void sendWhileQueued(List<Call<I, R>> first) {
        for (var batch = first; !batch.isEmpty(); batch = next(batch)) {
            try {
                operation.sendTogether(batch);
                batch.forEach(Call::returnToCaller);
            } catch (InterruptedException e) {
                batch.forEach(call -> call.fail(new ClientClosedException()));
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                batch.forEach(call -> call.fail(e));
            } catch (Error e) {
                batch.forEach(call -> call.fail(new IllegalStateException("a shared request failed", e)));
            }
        }
    }
}
