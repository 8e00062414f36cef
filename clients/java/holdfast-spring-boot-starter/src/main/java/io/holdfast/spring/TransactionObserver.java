package io.holdfast.spring;

import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Observes the start of transactions, for locks and caches. It adds itself to every transaction manager bean. */
final class TransactionObserver implements BeanPostProcessor, TransactionExecutionListener {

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
            listeners.add(this);
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure == null
                && transaction instanceof TransactionStatus
                && transaction.isNewTransaction()
                && Transactions.isActive()) {
            TransactionSynchronizationManager.registerSynchronization(new Start());
            LockScope.guardNewTransaction();
        }
    }
}
