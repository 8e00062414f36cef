package io.holdfast.spring;

import jakarta.persistence.RollbackException;
import java.sql.Connection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.event.spi.EventSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

/** Orders the reads and writes of the current thread's Hibernate sessions with its locks. */
final class PersistenceContexts {

    private PersistenceContexts() {}

    /** Returns a check that fails if an entity has been modified since this call, and has not been saved. */
    static Runnable watchUnsavedChanges(String lock) {
        var earlier = Collections.newSetFromMap(new IdentityHashMap<>());
        modified().forEach(entity -> earlier.add(entity.instance()));
        return () -> modified()
                .forEach(
                        entity -> Assert.state(
                                earlier.contains(entity.instance()),
                                () -> entity.typeName() + " has unsaved changes when the lock " + lock
                                        + " is released; make the locked"
                                        + " code @Transactional. An attribute also counts as changed if its class does not implement equals"));
    }

    private static Stream<LoadedEntity> modified() {
        return List.copyOf(TransactionSynchronizationManager.getResourceMap().values()).stream()
                .flatMap(resource -> Stream.ofNullable(sessionOf(resource)))
                .flatMap(session -> LoadedEntity.unprotectedIn(session).stream())
                .filter(LoadedEntity::isModified);
    }

    /** A closed manager has no entities, whatever its provider. */
    static boolean isHibernate(EntityManagerHolder holder) {
        return !holder.getEntityManager().isOpen() || holder.getEntityManager().getDelegate() instanceof Session;
    }

    static boolean isEmpty(EntityManagerHolder holder) {
        var session = sessionOf(holder);
        return session != null && session.getPersistenceContextInternal().getNumberOfManagedEntities() == 0;
    }

    private static @Nullable EventSource sessionOf(@Nullable Object resource) {
        try {
            return resource instanceof EntityManagerHolder holder
                            && holder.getEntityManager().getDelegate() instanceof EventSource session
                    ? session
                    : null;
        } catch (IllegalStateException e) { // the session is closed or stateless
            return null;
        }
    }

    /** Updates the entities that were loaded before a lock was acquired. */
    static void refresh(EntityManagerHolder holder) {
        var session = sessionOf(holder);
        if (session == null) {
            return;
        }
        var context = session.getPersistenceContextInternal();
        if (context.isFlushing() || context.getCascadeLevel() > 0 || !context.isLoadFinished()) {
            return; // an entity callback must not use the session
        }
        var entities = LoadedEntity.unprotectedIn(session);
        if (!entities.isEmpty()) {
            readWithoutFlushing(session, () -> LoadedEntity.refreshAll(session, entities));
        }
    }

    private static void readWithoutFlushing(EventSource session, Runnable reads) {
        // PostgreSQL cannot read large objects in auto-commit mode.
        boolean needsTransaction = !session.isTransactionInProgress()
                && !session.getTransactionCoordinator()
                        .getTransactionCoordinatorBuilder()
                        .isJta()
                && session.doReturningWork(Connection::getAutoCommit);
        var transaction = needsTransaction ? session.beginTransaction() : null;
        var flushMode = session.getHibernateFlushMode();
        session.setHibernateFlushMode(FlushMode.MANUAL);
        try {
            reads.run();
            if (transaction != null) {
                transaction.commit();
            }
        } finally {
            session.setHibernateFlushMode(flushMode);
            if (transaction != null && transaction.isActive()) {
                transaction.rollback();
            }
        }
    }

    /** Performs the flush that the commit would perform, and fails with the same exceptions. */
    static void flush(ResourceTransactionManager manager, TransactionStatus transaction) {
        Session session = sessionOf(TransactionSynchronizationManager.getResource(manager.getResourceFactory()));
        if (session == null || session.getHibernateFlushMode() == FlushMode.MANUAL || transaction.isRollbackOnly()) {
            return;
        }
        try {
            transaction.flush();
        } catch (RuntimeException e) {
            if (e instanceof DataAccessException || !(manager instanceof JpaTransactionManager)) {
                throw e;
            }
            session.getTransaction().rollback(); // Spring does not roll back after a TransactionException
            throw new TransactionSystemException("Could not commit JPA transaction", new RollbackException(e));
        }
    }
}
