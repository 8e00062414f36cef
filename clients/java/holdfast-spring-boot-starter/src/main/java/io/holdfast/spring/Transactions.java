package io.holdfast.spring;

import java.util.function.Predicate;
import java.util.function.Supplier;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Provides access to the current thread's transaction. Only the tests of its state may be called without spring-tx. */
final class Transactions {

    static final boolean IS_SUPPORTED = ClassUtils.isPresent(
            "org.springframework.transaction.TransactionManager", Transactions.class.getClassLoader());

    private Transactions() {}

    static boolean isActive() {
        return IS_SUPPORTED
                && TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive();
    }

    /** Returns whether a read-write transaction is active, and has yet to commit. */
    static boolean mayWrite() {
        return isActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && !FinishedTransaction.isCurrent();
    }

    /** Returns the matching synchronization of the active transaction, registering a new one if there is none. */
    static <S extends TransactionSynchronization> S synchronization(
            Class<S> type, Predicate<S> filter, Supplier<S> factory) {
        for (var registered : TransactionSynchronizationManager.getSynchronizations()) {
            if (type.isInstance(registered) && filter.test(type.cast(registered))) {
                return type.cast(registered);
            }
        }
        var created = factory.get();
        TransactionSynchronizationManager.registerSynchronization(created);
        return created;
    }
}
