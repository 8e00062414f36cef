package io.holdfast.spring;

import jakarta.persistence.RollbackException;
import java.sql.Connection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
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

/** Orders the reads and writes of the current thread's Hibernate sessions with its locks. */
final class PersistenceContexts {

    /** Bounds the queries per acquisition, which would otherwise be quadratic in a loop over many entities. */
    private static final int ENTITIES_MAX = 100;

    private static final Pattern SEPARATORS = Pattern.compile("[^\\p{L}\\p{N}]+");

    private PersistenceContexts() {}

    /** Updates the entities that were loaded before the given locks were acquired. */
    static void refresh(List<String> locks) {
        for (var resource :
                List.copyOf(TransactionSynchronizationManager.getResourceMap().values())) {
            try {
                var session = sessionOf(resource);
                if (session != null) {
                    refresh(session, locks);
                }
            } catch (LinkageError e) {
                LockWarnings.once(
                        "",
                        "Entities that were loaded before a lock cannot be refreshed with this version of"
                                + " Hibernate, so updates can be lost; lock before reading",
                        e);
            }
        }
    }

    /** Reports a lock that was acquired without a refresh. */
    static void warnAboutLoadedEntities(String lock) {
        warnAboutFirst(
                entity -> !entity.isWritten(),
                "{} was loaded before the lock {}, which does not refresh entities, so updates can be lost;"
                        + " use @WithLock or HoldfastTemplate.withLock instead of lock()",
                lock);
    }

    /** Reports changes that open-in-view lets a later transaction write. */
    static void warnAboutUnsavedChanges(String lock) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            warnAboutFirst(
                    LoadedEntity::isModified,
                    "{} has unsaved changes when the lock {} is released, so they are discarded or written without it;"
                            + " make the locked code @Transactional",
                    lock);
        }
    }

    private static void warnAboutFirst(Predicate<LoadedEntity> filter, String format, String lock) {
        LockWarnings.inspect(() -> List.copyOf(
                        TransactionSynchronizationManager.getResourceMap().values())
                .stream()
                .flatMap(resource -> Stream.ofNullable(sessionOf(resource)))
                .flatMap(session -> LoadedEntity.unprotectedIn(session).stream())
                .filter(filter)
                .findFirst()
                .ifPresent(entity -> LockWarnings.once(entity.typeName(), format, entity.typeName(), lock)));
    }

    static boolean isHibernate(EntityManagerHolder holder) {
        return holder.getEntityManager().getDelegate() instanceof Session;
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

    private static void refresh(EventSource session, List<String> locks) {
        var context = session.getPersistenceContextInternal();
        if (context.isFlushing() || context.getCascadeLevel() > 0 || !context.isLoadFinished()) {
            return; // an entity callback must not use the session
        }
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                && session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected()) {
            LockWarnings.once("", LockWarnings.OPEN_IN_VIEW);
        }
        var loaded = LoadedEntity.unprotectedIn(session);
        var unwritten = loaded.stream().filter(entity -> !entity.isWritten()).toList();
        // Written entities do not count toward the limit, because a transaction may insert any number of them.
        var written = loaded.stream().filter(LoadedEntity::isWritten).filter(namedIn(locks));
        var entities = Stream.concat(limit(unwritten, locks).stream(), written).toList();
        if (!entities.isEmpty()) {
            readWithoutFlushing(session, () -> entities.forEach(LoadedEntity::refreshIfOutdated));
        }
    }

    private static List<LoadedEntity> limit(List<LoadedEntity> entities, List<String> locks) {
        if (entities.size() <= ENTITIES_MAX) {
            return entities;
        }
        LockWarnings.once(
                entities.get(0).typeName(),
                "{} entities were loaded before the lock {}. Only those whose ID is part of its name are refreshed, so"
                        + " updates of others can be lost; lock before reading, or clear the EntityManager first",
                entities.size(),
                locks.get(0));
        return entities.stream().filter(namedIn(locks)).toList();
    }

    private static Predicate<LoadedEntity> namedIn(List<String> locks) {
        var names = words(String.join(" ", locks));
        return entity -> names.contains(words(entity.id().toString()));
    }

    private static String words(String text) {
        return SEPARATORS.matcher(" " + text + " ").replaceAll(" ");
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
