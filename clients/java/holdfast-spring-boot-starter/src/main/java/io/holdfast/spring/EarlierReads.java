package io.holdfast.spring;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Warns about database state that is older than a lock and cannot be refreshed. Each library may be absent. */
final class EarlierReads {

    private static final boolean HAS_JDBC = isPresent("org.springframework.jdbc.datasource.ConnectionHolder");
    private static final boolean HAS_JPA = isPresent("org.springframework.orm.jpa.EntityManagerHolder");

    /** The default isolation level of each data source, which can take a query to find. */
    private static final Map<Object, Integer> DEFAULT_LEVELS = Collections.synchronizedMap(new WeakHashMap<>());

    private EarlierReads() {}

    private static boolean isPresent(String name) {
        return ClassUtils.isPresent(name, EarlierReads.class.getClassLoader());
    }

    /** Checks the current thread's resources after it has acquired a lock. */
    static void check(String lock) {
        if (Transactions.IS_SUPPORTED) {
            Map.copyOf(TransactionSynchronizationManager.getResourceMap())
                    .forEach((factory, resource) -> LockWarnings.inspect(() -> check(lock, factory, resource)));
        }
    }

    private static void check(String lock, Object factory, Object resource) {
        if (HAS_JDBC
                && Transactions.isActive()
                && resource instanceof ConnectionHolder holder
                && isolation(factory, holder) == Connection.TRANSACTION_REPEATABLE_READ) {
            LockWarnings.once(
                    "",
                    "The lock {} was acquired inside a REPEATABLE READ transaction. If that has already read anything, it"
                            + " misses the previous holder's updates; lock before the transaction, or use READ COMMITTED",
                    lock);
        }
        if (HAS_JPA
                && resource instanceof EntityManagerHolder holder
                && !(LockScope.HAS_HIBERNATE && PersistenceContexts.isHibernate(holder))) {
            LockWarnings.once(
                    "",
                    "The lock {} was acquired with an open EntityManager, but only Hibernate's entities are refreshed,"
                            + " so updates can be lost; refresh them under the lock, or add @Version",
                    lock);
        }
    }

    private static int isolation(Object dataSource, ConnectionHolder holder) {
        var declared = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
        var level = declared != null ? declared : DEFAULT_LEVELS.get(dataSource);
        if (level == null) {
            try {
                level = holder.getConnection().getTransactionIsolation();
            } catch (SQLException e) {
                throw new IllegalStateException("cannot read the isolation level", e);
            }
            DEFAULT_LEVELS.put(dataSource, level);
        }
        return level;
    }
}
