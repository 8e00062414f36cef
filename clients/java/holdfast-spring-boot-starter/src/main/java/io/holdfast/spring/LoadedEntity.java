package io.holdfast.spring;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.JDBCException;
import org.hibernate.LockMode;
import org.hibernate.SessionEventListener;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.hibernate.engine.spi.Status;
import org.hibernate.engine.spi.TypedValue;
import org.hibernate.event.internal.EvictVisitor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.util.CollectionUtils;

/**
 * An entity that was loaded before a lock was acquired. {@code EntityManager.refresh} cannot update it safely: that
 * discards pending changes, also of associated entities, and disconnects collections that the caller still uses.
 */
final class LoadedEntity {

    private final EventSource session;
    private final Object entity;
    private final EntityEntry entry;
    private final EntityPersister persister;

    private LoadedEntity(EventSource session, Object entity, EntityEntry entry) {
        this.session = session;
        this.entity = entity;
        this.entry = entry;
        persister = entry.getPersister();
    }

    /** Returns the entities whose rows or collections others may have changed without the session detecting it. */
    static List<LoadedEntity> unprotectedIn(EventSource session) {
        return Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
                .map(found -> new LoadedEntity(session, found.getKey(), found.getValue()))
                .filter(LoadedEntity::isUnprotected)
                .toList();
    }

    /** Excludes versioned entities, because a refresh would hide a conflict that the application expects to see. */
    private boolean isUnprotected() {
        return (entry.getStatus() == Status.READ_ONLY
                        || (entry.getStatus() == Status.MANAGED && entry.getLoadedState() != null))
                && entry.isExistsInDatabase()
                && persister.isMutable()
                && !persister.isVersioned();
    }

    /** Returns whether the transaction has written the row, which locks it but not the rows of its collections. */
    private boolean isWritten() {
        return entry.getLockMode() == LockMode.WRITE;
    }

    boolean isModified() {
        var values = persister.getValues(entity);
        return !differences(values, loadedState()).isEmpty()
                || Stream.of(values)
                        .anyMatch(value -> value instanceof PersistentCollection<?> collection && collection.isDirty());
    }

    Object instance() {
        return entity;
    }

    private Object id() {
        return entry.getId();
    }

    String typeName() {
        return persister.getEntityName();
    }

    /**
     * Adopts the changes of others and keeps the pending ones.
     *
     * @throws OptimisticLockingFailureException if they conflict
     */
    static void refreshAll(EventSource session, List<LoadedEntity> entities) {
        var states = new HashMap<EntityPersister, Map<Object, Object[]>>();
        entities.stream()
                .filter(each -> !each.isWritten())
                .forEach(each -> states.computeIfAbsent(each.persister, _ -> new HashMap<>())
                        .put(each.id(), each.loadedState()));
        states.forEach((persister, loaded) ->
                loaded.keySet().removeAll(new RowComparison(session, persister).unchanged(loaded)));
        entities.forEach(each ->
                each.refresh(states.getOrDefault(each.persister, Map.of()).containsKey(each.id())));
    }

    /** A read-only entity has no loaded state. */
    private Object[] loadedState() {
        return Objects.requireNonNullElseGet(entry.getLoadedState(), () -> persister.getValues(entity));
    }

    private void refresh(boolean rowMayBeOutdated) {
        var values = persister.getValues(entity);
        if (rowMayBeOutdated && isRowOutdated(loadedState())) {
            refreshRow(values, loadedState());
        }
        for (int index = 0; index < values.length; index++) {
            if (values[index] instanceof PersistentCollection<?> collection && isOutdated(collection)) {
                if (isModified(collection)) {
                    throw conflict(index);
                }
                replace(index, collection);
            }
            checkEmbeddedCollections(persister.getPropertyTypes()[index], values[index]);
        }
    }

    /** These collections are not replaced, because an embeddable may be immutable. */
    private void checkEmbeddedCollections(Type type, @Nullable Object value) {
        if (value == null || !isFetched(value) || !(type instanceof ComponentType embeddable)) {
            return;
        }
        var parts = embeddable.getPropertyValues(value);
        for (int index = 0; index < parts.length; index++) {
            if (parts[index] instanceof PersistentCollection<?> collection && isOutdated(collection)) {
                throw new OptimisticLockingFailureException(
                        collection.getRole() + " of ID " + id()
                                + " is outdated, and a collection inside an embeddable cannot be refreshed; lock before reading");
            }
            checkEmbeddedCollections(embeddable.getSubtypes()[index], parts[index]);
        }
    }

    private void refreshRow(Object[] values, Object[] loaded) {
        var pending = differences(values, loaded);
        if (reload()) {
            var adopted = differences(persister.getValues(entity), loaded);
            var conflict = adopted.stream().filter(pending::get).findFirst();
            pending.andNot(adopted); // a caller that continues after the exception must not overwrite the update
            restore(values, adopted, pending);
            if (conflict.isPresent()) {
                throw conflict(conflict.getAsInt());
            }
            adopted.stream().forEach(index -> watchReplacedValue(index, values[index]));
        }
    }

    private void watchReplacedValue(int property, @Nullable Object value) {
        var type = persister.getPropertyTypes()[property];
        if (value != null && isFetched(value) && type.isMutable()) {
            var copy = type.deepCopy(value, session.getFactory());
            failFlushIf(property, () -> !type.isEqual(value, copy));
        }
    }

    /** The caller may still refer to an object that the refresh has replaced, and whose changes would not be saved. */
    private void failFlushIf(int property, BooleanSupplier isModified) {
        session.addEventListeners(new SessionEventListener() {
            private static final long serialVersionUID = 1;

            @Override
            public void flushStart() {
                if (session.getPersistenceContextInternal().isEntryFor(entity) && isModified.getAsBoolean()) {
                    throw new OptimisticLockingFailureException(
                            describe(property)
                                    + " was modified through a reference from before the lock; get it from the entity under the lock");
                }
            }
        });
    }

    private boolean isRowOutdated(Object[] loaded) {
        try {
            var row = persister.getDatabaseSnapshot(id(), session);
            return row != null && persister.findModified(row, loaded, entity, session) != null;
        } catch (JDBCException e) {
            throw e;
        } catch (RuntimeException e) { // snapshots do not support all mappings, such as joins on natural keys
            return true;
        }
    }

    private BitSet differences(Object[] values, Object[] loaded) {
        var indexes = new BitSet();
        var dirty = persister.findDirty(values, loaded, entity, session);
        if (dirty != null) {
            IntStream.of(dirty).forEach(indexes::set);
        }
        return indexes;
    }

    /** Returns false if the row was deleted. The entity then stays managed, so that an update of it fails. */
    private boolean reload() {
        var context = session.getPersistenceContextInternal();
        var key = entry.getEntityKey();
        var proxy = context.getProxy(key);
        context.removeEntityHolder(key);
        context.removeEntry(entity);
        boolean exists = false;
        try {
            exists = persister.load(id(), entity, LockMode.NONE, session) != null;
        } finally {
            if (!exists) {
                context.addEntity(
                        entity,
                        entry.getStatus(),
                        entry.getLoadedState(),
                        key,
                        entry.getVersion(),
                        LockMode.NONE,
                        true,
                        persister,
                        false);
            }
            if (proxy != null) {
                context.addProxy(key, proxy);
            }
        }
        context.getEntry(entity).setLockMode(entry.getLockMode());
        session.setReadOnly(entity, entry.isReadOnly());
        return exists;
    }

    private void replace(int property, PersistentCollection<?> outdated) {
        var type = (CollectionType) persister.getPropertyTypes()[property];
        new EvictVisitor(session, entity).evictCollection(outdated, type);
        var current = type.getCollection(outdated.getKey(), session, entity, false);
        Hibernate.initialize(current);
        failFlushIf(property, outdated::isDirty);
        persister.setValue(entity, property, current);
        var loaded = session.getPersistenceContextInternal().getEntry(entity).getLoadedState();
        if (loaded != null) {
            loaded[property] = current;
        }
    }

    private void restore(Object[] values, BitSet adopted, BitSet pending) {
        for (int index = 0; index < values.length; index++) {
            if (!adopted.get(index) && isFetched(values[index])) {
                persister.setValue(entity, index, values[index]);
            }
            if (pending.get(index) && entity instanceof SelfDirtinessTracker enhanced) {
                enhanced.$$_hibernate_trackChange(persister.getPropertyNames()[index]);
            }
        }
    }

    private static boolean isFetched(@Nullable Object value) {
        return !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(value);
    }

    private OptimisticLockingFailureException conflict(int property) {
        return new OptimisticLockingFailureException(
                describe(property) + " was modified before a lock was acquired, and"
                        + " would overwrite a concurrent update; modify it under the lock, and implement equals in its class");
    }

    private String describe(int property) {
        return typeName() + "." + persister.getPropertyNames()[property] + " of ID " + id();
    }

    private boolean isModified(PersistentCollection<?> collection) {
        var state = session.getPersistenceContextInternal().getCollectionEntry(collection);
        return collection.isDirty() || !collection.equalsSnapshot(state.getLoadedPersister());
    }

    /** Returns whether the database has changed since a collection was loaded or flushed. */
    @SuppressWarnings("removal") // the mapping model has no counterpart of TypedValue
    private boolean isOutdated(PersistentCollection<?> collection) {
        var state = session.getPersistenceContextInternal().getCollectionEntry(collection);
        var mapping = state == null ? null : state.getLoadedPersister();
        if (mapping == null
                || !mapping.isMutable()
                || mapping.getElementType().isAnyType()
                || !collection.wasInitialized()) {
            return false;
        }
        var surplus = new HashMap<List<TypedValue>, Integer>();
        byIndex(collection.getStoredSnapshot()).forEach((index, element) -> {
            if (element != null) { // a gap in a list
                surplus.merge(comparable(mapping, element, index), 1, Integer::sum);
            }
        });
        var path = mapping.getRole()
                .substring(mapping.getOwnerEntityPersister().getEntityName().length() + 1);
        var query = "select x, %s from %s e join e.%s x where e = :owner"
                .formatted(mapping.hasIndex() ? "index(x)" : "0", typeName(), path);
        for (var row : session.createQuery(query, Object[].class)
                .setParameter("owner", entity)
                .getResultList()) {
            surplus.merge(comparable(mapping, row[0], row[1]), -1, Integer::sum);
        }
        return surplus.values().stream().anyMatch(count -> count != 0);
    }

    /** A snapshot is a list, an array, or a map whose values are the elements. */
    private static Map<?, ?> byIndex(@Nullable Object snapshot) {
        if (snapshot instanceof Map<?, ?> map) {
            return map;
        }
        var elements = snapshot instanceof List<?> list ? list : CollectionUtils.arrayToList(snapshot);
        var byPosition = new HashMap<Integer, Object>();
        elements.forEach(element -> byPosition.put(byPosition.size(), element));
        return byPosition;
    }

    @SuppressWarnings("removal")
    private static List<TypedValue> comparable(CollectionPersister mapping, Object element, Object index) {
        var value = new TypedValue(mapping.getElementType(), element);
        return mapping.hasIndex() ? List.of(value, new TypedValue(mapping.getIndexType(), index)) : List.of(value);
    }
}
