package io.holdfast.spring;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** Runs synchronizations without a resource. Every transaction is new and suspends the current one. */
@SuppressWarnings("serial")
final class FakeTransactions extends AbstractPlatformTransactionManager {

    boolean failsToCommit;

    @Override
    protected Object doGetTransaction() {
        return new Object();
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        if (failsToCommit) {
            throw new TransactionSystemException("connection lost");
        }
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
}
