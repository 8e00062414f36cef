package io.holdfast.web.server;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Makes a virtual thread wait while many of the submitted tasks have not started. Over HTTP/2, the reader of a connection
 * allocates the buffers of each request, and could otherwise fill the heap before any request has been admitted.
 */
final class PacedExecutor implements Executor {

    static final int UNSTARTED_MAX = 16;

    private final Executor executor;
    private final Semaphore unstarted = new Semaphore(UNSTARTED_MAX);

    PacedExecutor(Executor executor) {
        this.executor = executor;
    }

    @Override
    public void execute(Runnable task) {
        // The poller serves all connections, and must never wait.
        if (!Thread.currentThread().isVirtual()) {
            executor.execute(task);
            return;
        }
        unstarted.acquireUninterruptibly();
        try {
            executor.execute(() -> {
                unstarted.release();
                task.run();
            });
        } catch (RuntimeException e) {
            unstarted.release();
            throw e;
        }
    }
}
