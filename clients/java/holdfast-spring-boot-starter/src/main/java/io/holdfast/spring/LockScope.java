package io.holdfast.spring;

import io.holdfast.client.GrantLostException;
import io.holdfast.client.HoldfastLock;
import io.holdfast.client.LockMode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

/** Holds a lock for a block of code and, if the block is part of a transaction, until that transaction completes. */
final class LockScope implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WithLock.class);
    private static final ThreadLocal<@Nullable LockScope> INNERMOST = new ThreadLocal<>();

    final HoldfastLock lock;
    final long token;

    private final @Nullable LockScope outer = INNERMOST.get();
    private final boolean endsWithTransaction = Transactions.isActive();
    private boolean hasCommitted;

    private LockScope(HoldfastLock lock) {
        this.lock = lock;
        token = lock.token();
    }

    static LockScope enter(HoldfastLock lock, Duration wait) {
        requireValid(wait);
        try {
            lock.lockWithin(wait);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the lock " + lock.name(), e);
        }
        var scope = new LockScope(lock);
        if (scope.endsWithTransaction) {
            Synchronization.register(scope, true);
        }
        INNERMOST.set(scope);
        return scope;
    }

    static Duration requireValid(Duration wait) {
        Assert.isTrue(!wait.isNegative(), "the wait for a lock must not be negative");
        return wait;
    }

    /** Returns whether the mode is shared, and rejects the mode that a thread's lock does not have. */
    static boolean isShared(LockMode mode) {
        Assert.isTrue(mode == LockMode.X || mode == LockMode.S, "the mode must be X or S; for U, use Locks.acquire");
        return mode == LockMode.S;
    }

    static LockScope innermost() {
        var scope = INNERMOST.get();
        if (scope == null) {
            throw new IllegalStateException("the current thread is not in a @WithLock method or a withLock action;"
                    + " note that the annotation has no effect on calls from within the same object");
        }
        return scope;
    }

    /** Makes the commit of a transaction that has just begun depend on the locks of all enclosing scopes. */
    static void guardNewTransaction() {
        for (var scope = INNERMOST.get(); scope != null; scope = scope.outer) {
            Synchronization.register(scope, false);
        }
    }

    private void requireHeld() {
        if (!lock.isHeld()) {
            lock.renew(); // throws the exception that describes the loss
        }
        Assert.state(lock.token() == token, () -> "the lock " + lock.name() + " was lost and acquired again");
    }

    @Override
    public void close() {
        INNERMOST.set(outer);
        if (!endsWithTransaction) {
            unlock();
        }
    }

    private void unlock() {
        try {
            lock.unlock();
        } catch (GrantLostException e) {
            if (hasCommitted) { // an exception would make the caller repeat committed work
                LOG.error(
                        "Lock {} was lost, possibly before its transaction committed: {}", lock.name(), e.getMessage());
            } else if (!endsWithTransaction) {
                throw e;
            }
        }
    }

    /** Has the lowest precedence, so that deferred cache writes and sends happen under the lock. */
    private record Synchronization(LockScope scope, boolean unlocks) implements TransactionSynchronization {

        static void register(LockScope scope, boolean unlocks) {
            TransactionSynchronizationManager.registerSynchronization(new Synchronization(scope, unlocks));
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            scope.requireHeld();
        }

        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_COMMITTED && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
                scope.hasCommitted = true;
            }
            if (unlocks) {
                scope.unlock();
            }
        }
    }
}
