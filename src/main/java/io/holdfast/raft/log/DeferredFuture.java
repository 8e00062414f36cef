package io.holdfast.raft.log;

import java.util.concurrent.CompletableFuture;

/** A future that does its work in {@code get()}, which Ratis calls on the thread that writes the log. */
final class DeferredFuture extends CompletableFuture<Void> {

    private final Runnable work;

    DeferredFuture(Runnable work) {
        this.work = work;
    }

    @Override
    public Void get() {
        work.run();
        complete(null);
        return join();
    }
}
