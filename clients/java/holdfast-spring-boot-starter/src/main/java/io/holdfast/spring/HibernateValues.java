package io.holdfast.spring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.hibernate.Hibernate;
import org.hibernate.LazyInitializationException;
import org.hibernate.collection.spi.AbstractPersistentCollection;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.metamodel.mapping.BasicValuedModelPart;
import org.hibernate.metamodel.mapping.ModelPartContainer;
import org.hibernate.proxy.HibernateProxy;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Replaces Hibernate's collections and proxies in one cached value. It also works if Hibernate is absent. */
final class HibernateValues {

    private static final boolean IS_PRESENT = ClassUtils.isPresent(
            "org.hibernate.collection.spi.PersistentCollection", HibernateValues.class.getClassLoader());

    /** A persistent collection in a field that does not need its comparator, which may be impossible to cache. */
    record Unsorted(Object collection) {}

    private final Predicate<String> mayLoad;
    private final Set<String> loadedTwoWayRoles = new HashSet<>();
    private boolean hasLoaded;

    /** @param mayLoad whether a lazy collection with a role, such as {@code Owner.pets}, is loaded; proxies never are */
    HibernateValues(Predicate<String> mayLoad) {
        this.mayLoad = mayLoad;
    }

    static boolean isCollection(Object value) {
        return IS_PRESENT && value instanceof PersistentCollection;
    }

    boolean hasLoaded() {
        return hasLoaded;
    }

    Set<String> loadedTwoWayRoles() {
        return loadedTwoWayRoles;
    }

    /** Returns the entity of a proxy, a JDK copy of a persistent collection, or else the value itself. */
    Object unwrap(Object value) {
        if (IS_PRESENT && value instanceof HibernateProxy proxy) {
            requireLoaded(proxy, proxy.getHibernateLazyInitializer().getEntityName());
            return Hibernate.unproxy(proxy);
        }
        if (value instanceof Unsorted unsorted) {
            return copy(unsorted.collection(), false);
        }
        return isCollection(value) ? copy(value, true) : value;
    }

    private Object copy(Object value, boolean keepsComparator) {
        var role = ((PersistentCollection<?>) value).getRole();
        if (!Hibernate.isInitialized(value) && role != null && mayLoad.test(role) && Loader.tryLoad(value)) {
            hasLoaded = true;
            if (isTwoWay(value)) {
                loadedTwoWayRoles.add(role);
            }
        }
        requireLoaded(value, role);
        if (value instanceof Map<?, ?> map) {
            return keepsComparator && map instanceof SortedMap<?, ?> sorted
                    ? new TreeMap<>(sorted)
                    : new LinkedHashMap<>(map);
        }
        if (value instanceof Set<?> set) {
            return keepsComparator && set instanceof SortedSet<?> sorted
                    ? new TreeSet<>(sorted)
                    : new LinkedHashSet<>(set);
        }
        return new ArrayList<>((Collection<?>) value);
    }

    /** Returns whether the elements refer to the collection's owner: its {@code mappedBy} names an association. */
    private static boolean isTwoWay(Object value) {
        if (!(value instanceof AbstractPersistentCollection<?> collection) || collection.getSession() == null) {
            return false;
        }
        var mappings = collection.getSession().getFactory().getMappingMetamodel();
        var persister = mappings.getCollectionDescriptor(collection.getRole());
        var mappedBy = persister.getMappedByProperty();
        return StringUtils.hasText(mappedBy)
                && persister.getAttributeMapping().getElementDescriptor() instanceof ModelPartContainer element
                && !(element.findByPath(mappedBy) instanceof BasicValuedModelPart);
    }

    private static void requireLoaded(Object association, @Nullable String name) {
        if (!Hibernate.isInitialized(association)) {
            throw new IllegalArgumentException("a lazy association (" + name + ") is not loaded; cache a record"
                    + " instead of the entity, or fetch the association in the query if it is one-way");
        }
    }

    /** A separate class, because the JVM loads the type of a caught exception when it verifies a class. */
    private static final class Loader {

        static boolean tryLoad(Object collection) {
            try {
                Hibernate.initialize(collection);
                return true;
            } catch (LazyInitializationException e) {
                return false;
            }
        }
    }
}
