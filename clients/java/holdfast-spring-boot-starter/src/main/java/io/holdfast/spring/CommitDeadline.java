package io.holdfast.spring;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Lets the cache writes and sends that follow one commit share a request limit, because the committing thread still
 * holds its database connection. Once failed steps have used up the time, the others run in the background, in order.
 * Successful steps do not count, so that a large transaction completes all of them under its locks.
 */
final class CommitDeadline implements TransactionSynchronization {

    private static final Logger LOG = LoggerFactory.getLogger(CommitDeadline.class);

    private final Duration limit;
    private final List<Runnable> postponed = new ArrayList<>();
    private long failedNanos;

    private CommitDeadline(Duration limit) {
        this.limit = limit;
    }

    /** Returns the deadline of the active transaction. */
    static CommitDeadline current(Duration requestLimit) {
        return Transactions.synchronization(CommitDeadline.class, any -> true, () -> new CommitDeadline(requestLimit));
    }

    /** Half of the limit suffices, because a request gives up before its limit if no further attempt would fit. */
    boolean isOver() {
        return failedNanos > limit.toNanos() / 2;
    }

    /** Runs a step now or in the background. An exception would make the commit appear to have failed. */
    void run(Runnable step, Consumer<RuntimeException> onFailure) {
        if (isOver()) {
            postponed.add(() -> attempt(step, onFailure));
            return;
        }
        long begin = System.nanoTime();
        if (!attempt(step, onFailure)) {
            failedNanos += System.nanoTime() - begin;
        }
    }

    /** Runs a step now, and returns whether it succeeded. */
    static boolean attempt(Runnable step, Consumer<RuntimeException> onFailure) {
        try {
            step.run();
            return true;
        } catch (RuntimeException e) {
            onFailure.accept(e);
            return false;
        }
    }

    /** Runs after {@link CacheTransaction} and {@link DeferredSends}. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 2;
    }

    /** The number of threads is bounded, because each one has first cost its caller a timeout. */
    @Override
    public void afterCompletion(int status) {
        if (!postponed.isEmpty()) {
            LOG.warn(
                    "A request timed out after a commit; {} more cache writes and sends continue in the background",
                    postponed.size());
            new Thread(() -> postponed.forEach(Runnable::run), "holdfast-after-commit").start();
        }
    }
}
