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
import org.springframework.util.Assert;

/** Observes the transactions of every transaction manager bean, for locks, caches and listeners. */
final class TransactionObserver implements BeanPostProcessor {

    /** @param invocation the listener whose interrupt rolls the transaction back, if any */
    private record Start(long nanos, @Nullable ListenerInvocation invocation) implements TransactionSynchronization {

        /** A transaction that begins after the listener has handled its interrupt may commit, to save progress. */
        static Start now() {
            var invocation = ListenerInvocation.current();
            boolean hasHandledInterrupt = invocation != null
                    && invocation.isAborted()
                    && !Thread.currentThread().isInterrupted();
            return new Start(System.nanoTime(), hasHandledInterrupt ? null : invocation);
        }

        static Start ofActive() {
            return Transactions.synchronization(Start.class, any -> true, Start::now);
        }
    }

    /** Returns when the active transaction began or, if its manager is not a bean, when it first called this method. */
    static long startNanos() {
        return Start.ofActive().nanos();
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
                TransactionSynchronizationManager.registerSynchronization(Start.now());
                FinishedTransaction.observe(transaction);
            }
        }

        /** Runs after all synchronizations. The flush can wait for rows, so locks and deliveries are checked after it. */
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            if (!transaction.isNewTransaction()) {
                return;
            }
            var invocation = Transactions.isActive() && !transaction.isReadOnly()
                    ? Start.ofActive().invocation()
                    : null;
            if (invocation == null && !HeldLock.existsOnThread()) {
                return;
            }
            if (LockScope.HAS_HIBERNATE
                    && manager instanceof ResourceTransactionManager resources
                    && transaction instanceof TransactionStatus status) {
                PersistenceContexts.flush(resources, status);
            }
            HeldLock.requireAllHeld();
            // The message is redelivered, so a commit would apply its work twice, or keep an incomplete part of it.
            Assert.state(
                    invocation == null || !invocation.isAborted(),
                    "the transaction is rolled back, because its queue listener was stopped or its delivery has ended");
        }

        @Override
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null && transaction.isNewTransaction() && !transaction.isReadOnly()) {
                HeldLock.recordCommit();
            }
        }
    }
}
