package io.holdfast.spring;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Warns once about a kind of operation that takes effect before the surrounding transaction commits. The warning is
 * logged just before the transaction completes, so operations in after-commit callbacks do not cause it.
 */
final class TransactionWarning {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionWarning.class);

    private final String format;
    private final AtomicBoolean isLogged = new AtomicBoolean();

    /** @param format the message, with a placeholder for the name of the lock, queue or cache */
    TransactionWarning(String format) {
        this.format = format;
    }

    /** Reports an operation that takes effect now. */
    void report(String name) {
        prepare(name).run();
    }

    /** Returns an action that reports an operation, provided that the current transaction is still active then. */
    Runnable prepare(String name) {
        return isLogged.get() || !Transactions.isActive() ? () -> {} : Occurrence.prepare(this, name);
    }

    private static final class Occurrence implements TransactionSynchronization {

        private final TransactionWarning warning;
        private @Nullable String name;

        Occurrence(TransactionWarning warning) {
            this.warning = warning;
        }

        static Runnable prepare(TransactionWarning warning, String name) {
            var occurrence = Transactions.synchronization(
                    Occurrence.class, found -> found.warning.equals(warning), () -> new Occurrence(warning));
            return () -> occurrence.name = name;
        }

        @Override
        public void beforeCompletion() {
            if (name != null && warning.isLogged.compareAndSet(false, true)) {
                LOG.warn(warning.format, name);
            }
        }
    }
}
