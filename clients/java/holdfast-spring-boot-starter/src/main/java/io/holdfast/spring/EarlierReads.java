package io.holdfast.spring;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** Finds the database state that the current thread has read before a lock or a cache miss. Each library may be absent. */
final class EarlierReads {

    private static final boolean HAS_JDBC = isPresent("org.springframework.jdbc.datasource.ConnectionHolder");
    private static final boolean HAS_JPA = isPresent("org.springframework.orm.jpa.EntityManagerHolder");

    /** The default isolation level of each data source, which can take a query to find. */
    private static final Map<Object, Integer> DEFAULT_LEVELS = Collections.synchronizedMap(new WeakHashMap<>());

    private EarlierReads() {}

    private static boolean isPresent(String name) {
        return ClassUtils.isPresent(name, EarlierReads.class.getClassLoader());
    }

    /**
     * Updates that state after a lock has been acquired.
     *
     * @throws IllegalStateException if it cannot be updated, so that the previous holder's updates could be lost
     */
    static void refresh(String lock) {
        resources().forEach((factory, resource) -> {
            Assert.state(
                    !Transactions.mayWrite() || isolation(factory, resource) != Connection.TRANSACTION_REPEATABLE_READ,
                    () -> "a REPEATABLE READ transaction can miss the updates of the previous holder of the lock "
                            + lock
                            + "; give the outermost @Transactional method @WithLock, or isolation = READ_COMMITTED");
            if (HAS_JPA && resource instanceof EntityManagerHolder holder) {
                Assert.state(
                        LockScope.HAS_HIBERNATE && PersistenceContexts.isHibernate(holder),
                        () -> "only Hibernate's entities can be refreshed for the lock " + lock
                                + "; lock before the transaction begins, and set spring.jpa.open-in-view=false");
                PersistenceContexts.refresh(holder);
            }
        });
    }

    /** Returns the {@link System#nanoTime} of the oldest state that a read can return, or null if reads are current. */
    static @Nullable Long startNanos() {
        Long oldest = null;
        for (var resource : resources().entrySet()) {
            var start = startNanos(resource.getKey(), resource.getValue());
            if (oldest == null || (start != null && start - oldest < 0)) {
                oldest = start;
            }
        }
        return oldest;
    }

    /** A resource of an unknown kind may have a snapshot or a cache. */
    private static @Nullable Long startNanos(Object factory, Object resource) {
        if (HAS_JPA
                && resource instanceof EntityManagerHolder holder
                && holder.getEntityManager().isOpen()) {
            var opened = EntityManagerClock.openedNanos(holder.getEntityManager());
            if (opened != null) {
                return LockScope.HAS_HIBERNATE && PersistenceContexts.isEmpty(holder) ? null : opened;
            }
        }
        if (!Transactions.isActive()) {
            return null;
        }
        boolean isCurrent = HAS_JDBC
                && resource instanceof ConnectionHolder
                && isolation(factory, resource) < Connection.TRANSACTION_REPEATABLE_READ;
        return isCurrent ? null : TransactionObserver.startNanos();
    }

    private static Map<Object, Object> resources() {
        return Transactions.IS_SUPPORTED ? Map.copyOf(TransactionSynchronizationManager.getResourceMap()) : Map.of();
    }

    private static int isolation(Object dataSource, Object resource) {
        try {
            if (!HAS_JDBC
                    || !(resource instanceof ConnectionHolder holder)
                    || holder.getConnectionHandle() == null // released when the transaction was suspended
                    || holder.getConnection().getAutoCommit()) {
                return Connection.TRANSACTION_NONE;
            }
            var declared = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
            var level = declared != null ? declared : DEFAULT_LEVELS.get(dataSource);
            if (level == null) {
                level = holder.getConnection().getTransactionIsolation();
                DEFAULT_LEVELS.put(dataSource, level);
            }
            return level;
        } catch (SQLException e) {
            throw new IllegalStateException("cannot read the isolation level", e);
        }
    }
}
