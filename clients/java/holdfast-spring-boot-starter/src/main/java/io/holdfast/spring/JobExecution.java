package io.holdfast.spring;

import io.holdfast.client.GrantLoss;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One execution of a ShedLock job. Logs the loss of its lock and interrupts the job. */
final class JobExecution {

    private static final Logger LOG = LoggerFactory.getLogger(HoldfastLockProvider.class);
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final String name;

    /** The thread that runs the job, or null if it is unknown or the job has finished. */
    private Thread thread;

    private boolean isLossReported;
    private boolean isInterrupted;

    /** Must be called by the thread that acquired the lock. */
    JobExecution(String name) {
        this.name = name;
        thread = isCalledByTaskExecutor() ? Thread.currentThread() : null;
    }

    /**
     * ShedLock's executor runs the job on the locking thread and always unlocks. A direct caller of the provider may hand
     * the lock over or let it expire, so an interrupt could hit unrelated work.
     */
    private static boolean isCalledByTaskExecutor() {
        return STACK.walk(frames -> frames.map(StackWalker.StackFrame::getDeclaringClass)
                .anyMatch(LockingTaskExecutor.class::isAssignableFrom));
    }

    synchronized void onLost(GrantLoss loss) {
        if (isLossReported) {
            return;
        }
        isLossReported = true;
        if (loss.reason() == GrantLoss.Reason.LEASE_ENDED) {
            // As with other ShedLock providers, lockAtMostFor limits the lock and is not a timeout for the job.
            LOG.warn("Job {} exceeded lockAtMostFor; another instance may now run it", name);
        } else if (thread == null) {
            LOG.warn("Job {} lost its lock; another instance may now run it: {}", name, loss.detail());
        } else {
            LOG.error("Job {} lost its lock; interrupting thread {}: {}", name, thread.getName(), loss.detail());
            isInterrupted = true;
            thread.interrupt();
        }
    }

    /** Prevents further interrupts and clears an unconsumed one, which would affect the thread's next task. */
    synchronized void finish() {
        if (isInterrupted && thread == Thread.currentThread()) {
            Thread.interrupted();
        }
        thread = null;
    }
}
