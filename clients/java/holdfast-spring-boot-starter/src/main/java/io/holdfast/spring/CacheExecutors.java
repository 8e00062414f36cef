package io.holdfast.spring;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The bounded thread pools for the asynchronous operations of a cache manager. Threads exist only while they are in use. */
final class CacheExecutors {

    static final int REQUEST_THREADS = 16;
    static final int CALLBACK_THREADS = 32;

    private static final int IDLE_SECONDS = 30;
    private static final int SHUTDOWN_SECONDS = 5;
    private static final String NON_BLOCKING = "reactor.core.scheduler.NonBlocking";

    /** Sends requests and never runs cached methods, so it always makes progress. */
    final ThreadPoolExecutor requests;

    /** Runs cached methods. It adds a thread while a method joins a future, so nested cached methods cannot deadlock. */
    final ForkJoinPool callbacks;

    private final Class<?> nonBlockingThread;

    CacheExecutors(ClassLoader classLoader) {
        requests = new ThreadPoolExecutor(
                REQUEST_THREADS,
                REQUEST_THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> configure(new Thread(task), "holdfast-cache-request", classLoader));
        requests.allowCoreThreadTimeOut(true);
        callbacks = new ForkJoinPool(
                CALLBACK_THREADS,
                pool -> configure(new ForkJoinWorkerThread(pool) {}, "holdfast-cache", classLoader),
                null,
                true);
        nonBlockingThread = ClassUtils.isPresent(NON_BLOCKING, classLoader)
                ? ClassUtils.resolveClassName(NON_BLOCKING, classLoader)
                : null;
    }

    private static <T extends Thread> T configure(T thread, String name, ClassLoader classLoader) {
        thread.setName(name);
        thread.setDaemon(true);
        thread.setContextClassLoader(classLoader);
        return thread;
    }

    /** Tests whether Reactor forbids the current thread to block. */
    boolean isNonBlockingThread() {
        return nonBlockingThread != null && nonBlockingThread.isInstance(Thread.currentThread());
    }

    /** Returns a future with the same outcome that is completed on a callback thread. */
    <T> CompletableFuture<T> onCallbackThread(CompletableFuture<T> request) {
        return request.whenCompleteAsync((result, failure) -> {}, callbacks);
    }

    /** Runs a request and waits for it without causing the callback pool to add a thread. */
    void runBlocking(Runnable request) {
        if (ForkJoinTask.getPool() != callbacks) {
            request.run();
            return;
        }
        var done = new Semaphore(0);
        var result = CompletableFuture.runAsync(request, requests);
        result.whenComplete((unused, failure) -> done.release());
        done.acquireUninterruptibly();
        try {
            result.join();
        } catch (CompletionException e) {
            ReflectionUtils.rethrowRuntimeException(e.getCause());
        }
    }

    /** Waits a limited time for the given writes, then stops the threads. */
    void shutDownAfter(CompletableFuture<?> writes) {
        writes.copy()
                .completeOnTimeout(null, SHUTDOWN_SECONDS, TimeUnit.SECONDS)
                .join();
        requests.shutdown();
        callbacks.shutdown();
    }
}
