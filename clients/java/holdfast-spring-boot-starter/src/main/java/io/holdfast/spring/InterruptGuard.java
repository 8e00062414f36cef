package io.holdfast.spring;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

/**
 * Rolls back a listener's transaction if the starter has interrupted it. Spring would commit the incomplete work, because
 * {@link InterruptedException} is a checked exception.
 */
record InterruptGuard(ListenerInvocation invocation) implements TransactionSynchronization {

    /** Guards a transaction that has just begun. One that begins after the interrupt may commit, to save progress. */
    static void register() {
        var invocation = ListenerInvocation.current();
        if (invocation != null
                && (!invocation.isAborted() || Thread.currentThread().isInterrupted())) {
            TransactionSynchronizationManager.registerSynchronization(new InterruptGuard(invocation));
        }
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        Assert.state(
                readOnly || !invocation.isAborted(),
                "the transaction is rolled back, because its queue listener was stopped or its delivery has ended");
    }
}
