package io.holdfast.spring;

import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Observes the transactions of every transaction manager bean, for locks and caches. */
final class TransactionObserver implements BeanPostProcessor {

    private record Start(long nanos) implements TransactionSynchronization {

        Start() {
            this(System.nanoTime());
        }
    }

    /** Returns when the active transaction began or, if its manager is not a bean, when it first called this method. */
    static long startNanos() {
        return Transactions.synchronization(Start.class, any -> true, Start::new)
                .nanos();
    }

    /** Spring Boot would add a listener bean only to the managers that it configures itself. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            var listeners = new LinkedHashSet<>(manager.getTransactionExecutionListeners());
            listeners.add(new Listener(manager));
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }

    private record Listener(AbstractPlatformTransactionManager manager) implements TransactionExecutionListener {

        @Override
        public void beforeBegin(TransactionExecution transaction) {
            HeldLock.requireAllHeld();
        }

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null && transaction.isNewTransaction() && Transactions.isActive()) {
                TransactionSynchronizationManager.registerSynchronization(new Start());
                FinishedTransaction.observe(transaction);
                InterruptGuard.register();
            }
        }

        /** Runs after all synchronizations. The flush can wait for rows, so the locks are checked after it. */
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            if (transaction.isNewTransaction() && HeldLock.existsOnThread()) {
                if (LockScope.HAS_HIBERNATE
                        && manager instanceof ResourceTransactionManager resources
                        && transaction instanceof TransactionStatus status) {
                    PersistenceContexts.flush(resources, status);
                }
                HeldLock.requireAllHeld();
            }
        }

        @Override
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null && transaction.isNewTransaction() && !transaction.isReadOnly()) {
                HeldLock.recordCommit();
            }
        }
    }
}
