package io.holdfast.spring;

import io.holdfast.client.GrantLostException;
import io.holdfast.client.HoldfastLock;
import io.holdfast.client.LockObserver;
import java.time.Duration;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

/** One acquisition by a {@link LockScope}, or one whose unlock is deferred. Until it is released, all transactions of its thread depend on it. */
final class HeldLock {

    private static final Logger LOG = LoggerFactory.getLogger(WithLock.class);
    private static final ThreadLocal<Deque<HeldLock>> OF_THREAD = ThreadLocal.withInitial(ConcurrentLinkedDeque::new);

    /** Distinguishes the calls of this class from an application's direct calls of a lock. */
    private static final ScopedValue<HoldfastLock> OWN_CALL = ScopedValue.newInstance();

    final HoldfastLock lock;
    final long token;
    final boolean isReentry;

    /** Kept because a JTA transaction can complete on another thread. */
    private final Deque<HeldLock> ownerLocks = OF_THREAD.get();

    private boolean hasCommitted;

    private HeldLock(HoldfastLock lock, boolean isReentry) {
        this.lock = lock;
        this.isReentry = isReentry;
        token = lock.token();
        ownerLocks.add(this);
    }

    static HeldLock acquire(HoldfastLock lock, Duration wait) {
        var earlier = OF_THREAD.get().stream()
                .filter(held -> Objects.equals(held.lock.name(), lock.name()))
                .findFirst();
        earlier.ifPresent(HeldLock::requireHeld); // a retry must not replace the lock that its caller has lost
        try {
            ScopedValue.where(OWN_CALL, lock).call(() -> {
                lock.lockWithin(wait);
                return lock;
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the lock " + lock.name(), e);
        }
        return new HeldLock(lock, earlier.isPresent());
    }

    /** Returns the observer that gives an application's direct calls of a lock the guarantees of a {@link LockScope}. */
    static LockObserver observer() {
        return new LockObserver() {
            @Override
            public Runnable acquired(String name) {
                if (!OWN_CALL.isBound()) {
                    EarlierReads.refresh(name);
                }
                return () -> {};
            }

            @Override
            public boolean defersUnlock(HoldfastLock lock) {
                boolean isDeferred = !OWN_CALL.isBound() && Transactions.mayWrite();
                if (isDeferred) {
                    new HeldLock(lock, false).releaseAfterTransaction();
                }
                return isDeferred;
            }
        };
    }

    boolean hasCommitted() {
        return hasCommitted;
    }

    static boolean existsOnThread() {
        return !OF_THREAD.get().isEmpty();
    }

    /** Throws if one of the current thread's locks is known to be lost. */
    static void requireAllHeld() {
        OF_THREAD.get().forEach(HeldLock::requireHeld);
    }

    /** Records that a read-write transaction has committed under the current thread's locks. */
    static void recordCommit() {
        OF_THREAD.get().forEach(held -> held.hasCommitted = true);
    }

    private void requireHeld() {
        if (!lock.isHeld()) {
            lock.renew(); // throws the exception that describes the loss
        }
        Assert.state(lock.token() == token, () -> "the lock " + lock.name() + " was lost and acquired again");
    }

    void releaseAfterTransaction() {
        Release.register(this);
    }

    void release() {
        ownerLocks.remove(this);
        try {
            ScopedValue.where(OWN_CALL, lock).run(lock::unlock);
        } catch (GrantLostException e) {
            if (!hasCommitted) {
                throw e;
            }
            // An exception would make the caller repeat committed work.
            LOG.error("Lock {} was lost, possibly before its transaction committed: {}", lock.name(), e.getMessage());
        }
    }

    /** Has the lowest precedence, so that deferred cache writes and sends happen under the lock. */
    private record Release(HeldLock held) implements TransactionSynchronization {

        static void register(HeldLock held) {
            TransactionSynchronizationManager.registerSynchronization(new Release(held));
        }

        /** Covers transaction managers that are not beans, which {@link TransactionObserver} does not see. */
        @Override
        public void beforeCommit(boolean readOnly) {
            held.requireHeld();
        }

        @Override
        public void afterCompletion(int status) {
            held.hasCommitted |=
                    status == STATUS_COMMITTED && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
            try {
                held.release();
            } catch (GrantLostException e) {
                LOG.debug("Lock {} was lost in a transaction without a committed write", held.lock.name());
            }
        }
    }
}
