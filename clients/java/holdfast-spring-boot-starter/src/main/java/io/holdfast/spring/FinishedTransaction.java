package io.holdfast.spring;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Recognizes a transaction that has completed but whose resources are still bound to the thread. A transactional method
 * that an after-commit listener calls joins such a transaction, although no further commit follows.
 */
final class FinishedTransaction implements TransactionSynchronization {

    /** The references are weak, because no callback follows the cleanup of a transaction. */
    private static final ThreadLocal<Set<FinishedTransaction>> FINISHED =
            ThreadLocal.withInitial(() -> Collections.newSetFromMap(new WeakHashMap<>()));

    private final TransactionExecution transaction;
    private Map<Object, Object> resources = Map.of();
    private boolean isCommitted;

    private FinishedTransaction(TransactionExecution transaction) {
        this.transaction = transaction;
    }

    /** Observes a transaction that has just begun. */
    static void observe(TransactionExecution transaction) {
        TransactionSynchronizationManager.registerSynchronization(new FinishedTransaction(transaction));
    }

    /** Returns whether the active transaction is running its after-commit callbacks, or {@linkplain #isJoined has completed}. */
    static boolean isCurrent() {
        return isJoined()
                || TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(each -> each instanceof FinishedTransaction finished && finished.isCommitted);
    }

    /** Returns whether the active transaction has completed. A new transaction would have bound its own resource. */
    static boolean isJoined() {
        var bound = TransactionSynchronizationManager.getResourceMap();
        return !bound.isEmpty() && awaitingCleanup().stream().anyMatch(finished -> finished.resources.equals(bound));
    }

    private static Set<FinishedTransaction> awaitingCleanup() {
        var all = FINISHED.get();
        all.removeIf(finished -> finished.transaction.isCompleted());
        return all;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
        isCommitted = true;
    }

    @Override
    public void afterCompletion(int status) {
        resources = new HashMap<>(TransactionSynchronizationManager.getResourceMap());
        awaitingCleanup().add(this);
    }
}
