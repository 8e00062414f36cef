package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The daemon threads of one client. Tasks never queue behind each other, so a slow listener delays nothing else. */
final class BackgroundTasks implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(BackgroundTasks.class.getName());

    private final ExecutorService workers = Executors.newCachedThreadPool(daemons("holdfast-worker"));
    private final ExecutorService listeners = Executors.newCachedThreadPool(daemons("holdfast-listener"));
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, daemons("holdfast-timer"));
    private final Set<BackgroundLoop> loops = ConcurrentHashMap.newKeySet();
    private final Set<Runnable> closeListeners = ConcurrentHashMap.newKeySet();

    BackgroundTasks() {
        timer.setRemoveOnCancelPolicy(true);
    }

    static ThreadFactory daemons(String name) {
        return task -> {
            var thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /**
     * Runs an internal task, which closing the client interrupts.
     *
     * @return false if the task was dropped because the client is closed
     */
    boolean execute(InterruptibleTask task) {
        try {
            workers.execute(() -> run(task));
            return true;
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "dropped a task because the client is closed");
            return false;
        }
    }

    private static void run(InterruptibleTask task) {
        try {
            task.run();
        } catch (InterruptedException | ClientClosedException e) {
            LOG.log(Level.DEBUG, "a task ended because the client is closed");
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "a background task or listener failed", e);
        }
    }

    /** Calls a listener of the application; on the current thread if the client is closed. */
    void callListener(Runnable listener) {
        try {
            listeners.execute(() -> run(listener::run));
        } catch (RejectedExecutionException e) {
            run(listener::run);
        }
    }

    /** Runs an internal task after a delay, unless the client is closed by then. */
    Future<?> schedule(InterruptibleTask task, long delayNanos) {
        try {
            return timer.schedule(() -> begin(task), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void begin(InterruptibleTask task) {
        try {
            execute(task);
        } catch (OutOfMemoryError e) {
            LOG.log(Level.WARNING, "cannot create a thread; retrying the task in 1 s", e);
            schedule(task, TimeUnit.SECONDS.toNanos(1));
        }
    }

    /** Starts a loop that runs until it is stopped or {@link #stopLoops()} is called. */
    void start(BackgroundLoop loop) {
        loops.add(loop);
        if (workers.isShutdown()) {
            throw new ClientClosedException();
        }
        loop.start(() -> loops.remove(loop));
    }

    void addCloseListener(Runnable listener) {
        closeListeners.add(listener);
    }

    void removeCloseListener(Runnable listener) {
        closeListeners.remove(listener);
    }

    void stopLoops() {
        loops.forEach(BackgroundLoop::stop);
    }

    /** Interrupts internal tasks and lets running listeners finish. */
    @Override
    public void close() {
        closeListeners.forEach(Runnable::run);
        timer.shutdownNow();
        workers.shutdownNow();
        listeners.shutdown();
        stopLoops();
    }
}
