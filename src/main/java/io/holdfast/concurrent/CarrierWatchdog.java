package io.holdfast.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds carrier threads while the scheduler of virtual threads is stalled.
 *
 * <p>A virtual thread keeps its carrier while it computes, makes a native call, or waits for a class to be loaded or
 * initialized. If all carriers wait for a virtual thread that is not mounted, the JDK never recovers. The node would
 * then answer no request, but keep its leadership, because Raft runs on platform threads.
 *
 * <p>Overload is not a stall: the carriers then still take tasks from the queues.
 */
public final class CarrierWatchdog {

    /** Added carriers can be pinned by the same cause, so their number has to grow quickly. */
    private static final int GROWTH_FACTOR = 4;

    /** The JDK's default limit for the size of the pool. */
    private static final int CARRIERS_MAX = 256;

    /** More than the capacity that a queue of the scheduler reaches with all connections in use. */
    private static final int EMPTY_TASKS_MAX = 1 << 16;

    /** Linked in advance, because linking can block during a stall. */
    private static final Runnable EMPTY_TASK = () -> {};

    private static final Logger LOG = LoggerFactory.getLogger(CarrierWatchdog.class);

    private final @Nullable ForkJoinPool scheduler = findScheduler();
    private final int normalParallelism = scheduler == null ? 0 : scheduler.getParallelism();
    private long lastStealCount;
    private boolean hadQueuedTasks;

    /** The management interface of the scheduler does not report progress, so this finds the pool itself. */
    private static @Nullable ForkJoinPool findScheduler() {
        // Carriers are created on demand.
        CompletableFuture.runAsync(EMPTY_TASK, Thread::startVirtualThread).join();
        for (var thread : Thread.getAllStackTraces().keySet()) {
            if (thread instanceof ForkJoinWorkerThread worker
                    && worker.getClass().getSimpleName().equals("CarrierThread")) {
                return worker.getPool();
            }
        }
        LOG.warn("this JVM has an unknown scheduler for virtual threads, so stalls are not detected; use Java 25");
        return null;
    }

    public void tick() {
        if (scheduler == null) {
            return;
        }
        long stealCount = scheduler.getStealCount();
        boolean hasQueuedTasks = scheduler.hasQueuedSubmissions() || scheduler.getQueuedTaskCount() > 0;
        if (hadQueuedTasks && hasQueuedTasks && stealCount == lastStealCount) {
            addCarriers(scheduler);
        } else if (scheduler.getActiveThreadCount() < normalParallelism) {
            scheduler.setParallelism(normalParallelism);
        }
        lastStealCount = stealCount;
        hadQueuedTasks = hasQueuedTasks;
    }

    private static void addCarriers(ForkJoinPool scheduler) {
        int before = scheduler.getParallelism();
        if (before >= CARRIERS_MAX) {
            return;
        }
        int after = Math.min(before * GROWTH_FACTOR, CARRIERS_MAX);
        long stealCount = scheduler.getStealCount();
        int active = scheduler.getActiveThreadCount();
        scheduler.setParallelism(after);
        // The pool starts a worker only when a task enters an empty queue or fills one. That worker starts the next.
        for (int tasks = 0;
                tasks < EMPTY_TASKS_MAX
                        && scheduler.getActiveThreadCount() == active
                        && scheduler.getStealCount() == stealCount;
                tasks++) {
            Thread.startVirtualThread(EMPTY_TASK);
        }
        LOG.info("all {} carriers of virtual threads are occupied; temporarily allowing {}", before, after);
    }
}
