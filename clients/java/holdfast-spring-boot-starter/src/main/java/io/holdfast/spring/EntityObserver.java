package io.holdfast.spring;

import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.event.spi.InitializeCollectionEventListener;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.event.spi.PostUpdateEvent;
import org.hibernate.event.spi.PostUpdateEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;

/** Warns about the reads and writes of a session factory that can lose an update despite a lock. */
final class EntityObserver
        implements PostLoadEventListener,
                InitializeCollectionEventListener,
                PostInsertEventListener,
                PostUpdateEventListener,
                MergeEventListener {

    /** Stands for all attributes, which an update writes by default. */
    private static final String ALL = "*";

    private record Attribute(String entity, String name) {}

    private final Set<Attribute> changedWithLock = ConcurrentHashMap.newKeySet();
    private final Set<Attribute> writtenWithoutLock = ConcurrentHashMap.newKeySet();

    private EntityObserver() {}

    static void observeAll(ListableBeanFactory beans) {
        for (var factory :
                beans.getBeansOfType(EntityManagerFactory.class, false, false).values()) {
            LockWarnings.inspect(() -> {
                var listeners = factory.unwrap(SessionFactoryImplementor.class).getEventListenerRegistry();
                var observer = new EntityObserver();
                listeners.getEventListenerGroup(EventType.POST_LOAD).appendListener(observer);
                listeners.getEventListenerGroup(EventType.INIT_COLLECTION).appendListener(observer);
                listeners.getEventListenerGroup(EventType.POST_INSERT).appendListener(observer);
                listeners.getEventListenerGroup(EventType.POST_UPDATE).appendListener(observer);
                listeners.getEventListenerGroup(EventType.MERGE).appendListener(observer);
            });
        }
    }

    private static boolean isLocked() {
        return LockedSections.ofThread().latestLock() != null;
    }

    private static void ifLocked(Runnable check) {
        if (isLocked()) {
            LockWarnings.inspect(check);
        }
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        ifLocked(() -> {
            LockedSections.ofThread().recordRead(event.getEntity());
            var type = event.getPersister();
            checkCache(type.getEntityName(), type, type.getCacheAccessStrategy());
        });
    }

    @Override
    public void onInitializeCollection(InitializeCollectionEvent event) {
        ifLocked(() -> {
            var mapping = event.getSession()
                    .getFactory()
                    .getMappingMetamodel()
                    .getCollectionDescriptor(event.getCollection().getRole());
            checkCache(mapping.getRole(), mapping.getOwnerEntityPersister(), mapping.getCacheAccessStrategy());
        });
    }

    private static void checkCache(String name, EntityPersister owner, @Nullable CachedDomainDataAccess cache) {
        if (cache != null && cache.getAccessType() != AccessType.READ_ONLY && LoadedEntity.canLoseUpdates(owner)) {
            LockWarnings.once(
                    name,
                    "{} is read under a lock and uses the second-level cache, which may lack the updates of other"
                            + " instances; add @Version, or do not cache it",
                    name);
        }
    }

    @Override
    public void onPostInsert(PostInsertEvent event) {
        ifLocked(() -> LockedSections.ofThread().recordRead(event.getEntity()));
    }

    @Override
    public void onMerge(MergeEvent event) {
        ifLocked(() -> checkMerge(event));
    }

    @Override
    public void onMerge(MergeEvent event, MergeContext copies) {
        onMerge(event);
    }

    /** Comparing the values would not help, because two increments of the same outdated value are equal. */
    private static void checkMerge(MergeEvent event) {
        var source = event.getEntity();
        var context = event.getSession().getPersistenceContextInternal();
        var sections = LockedSections.ofThread();
        if (source == null || context.isEntryFor(source) || !sections.predatesLatestLock(source)) {
            return;
        }
        var target = context.getEntry(Hibernate.unproxy(event.getResult()));
        if (target == null || !LoadedEntity.canLoseUpdates(target.getPersister())) {
            return;
        }
        var type = target.getPersister();
        if (target.isExistsInDatabase()
                && type.getIdentifierType().isEqual(target.getId(), type.getIdentifier(source, event.getSession()))) {
            LockWarnings.once(
                    type.getEntityName(),
                    "A detached {} was saved under the lock {} but not read under it, so it can overwrite concurrent"
                            + " updates; pass its ID and find it under the lock, or add @Version",
                    type.getEntityName(),
                    String.valueOf(sections.latestLock()));
        } else {
            sections.recordRead(source); // it is new
        }
    }

    @Override
    public void onPostUpdate(PostUpdateEvent event) {
        LockWarnings.inspect(() -> checkUpdate(event.getPersister(), event.getDirtyProperties()));
    }

    private void checkUpdate(EntityPersister type, int @Nullable [] changed) {
        if (changed == null || !LoadedEntity.canLoseUpdates(type)) {
            return;
        }
        var names = isLocked() || type.getMappedClass().isAnnotationPresent(DynamicUpdate.class)
                ? IntStream.of(changed)
                        .mapToObj(index -> type.getPropertyNames()[index])
                        .toList()
                : List.of(ALL);
        var known = isLocked() ? changedWithLock : writtenWithoutLock;
        for (var name : names) {
            if (known.add(new Attribute(type.getEntityName(), name))) {
                changedWithLock.forEach(this::checkWriters);
            }
        }
    }

    private void checkWriters(Attribute attribute) {
        if (writtenWithoutLock.contains(attribute)
                || writtenWithoutLock.contains(new Attribute(attribute.entity(), ALL))) {
            LockWarnings.once(
                    attribute.entity(),
                    "{}.{} is written both with and without a lock, so updates can be lost; lock every update, or add"
                            + " @Version. Without @DynamicUpdate, an update also writes the unchanged attributes",
                    attribute.entity(),
                    attribute.name());
        }
    }
}
