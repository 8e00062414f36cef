package io.holdfast.spring;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs synchronizations without a database. Every transaction is new and suspends the current one. */
@SuppressWarnings("serial")
final class FakeTransactions extends AbstractPlatformTransactionManager {

    boolean failsToCommit;

    /** Whether transactions bind a resource, of a kind that the starter does not know. */
    boolean hasSnapshot;

    @Override
    protected Object doGetTransaction() {
        return new Object();
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {
        if (hasSnapshot) {
            TransactionSynchronizationManager.bindResource(this, transaction);
        }
    }

    @Override
    protected void doCleanupAfterCompletion(Object transaction) {
        TransactionSynchronizationManager.unbindResourceIfPossible(this);
    }

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        if (failsToCommit) {
            throw new TransactionSystemException("connection lost");
        }
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
}
