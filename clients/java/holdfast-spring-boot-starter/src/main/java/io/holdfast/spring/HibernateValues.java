package io.holdfast.spring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.hibernate.Hibernate;
import org.hibernate.LazyInitializationException;
import org.hibernate.collection.spi.AbstractPersistentCollection;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.proxy.HibernateProxy;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Replaces Hibernate's collections and proxies in one cached value. It also works if Hibernate is absent. */
final class HibernateValues {

    private static final boolean IS_PRESENT = ClassUtils.isPresent(
            "org.hibernate.collection.spi.PersistentCollection", HibernateValues.class.getClassLoader());

    /** A persistent collection in a field that does not need its comparator, which may be impossible to cache. */
    record Unsorted(Object collection) {}

    private final boolean mayLoad;
    private boolean hasLoaded;
    private boolean hasLoadedTwoWay;

    /** @param mayLoad whether lazy collections are loaded; proxies never are */
    HibernateValues(boolean mayLoad) {
        this.mayLoad = mayLoad;
    }

    static boolean isCollection(Object value) {
        return IS_PRESENT && value instanceof PersistentCollection;
    }

    boolean hasLoaded() {
        return hasLoaded;
    }

    boolean hasLoadedTwoWay() {
        return hasLoadedTwoWay;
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
        if (mayLoad && !Hibernate.isInitialized(value) && Loader.tryLoad(value)) {
            hasLoaded = true;
            hasLoadedTwoWay |= isTwoWay(value);
        }
        requireLoaded(value, ((PersistentCollection<?>) value).getRole());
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

    /** Returns whether the collection has {@code mappedBy}, so that its elements refer to its owner. */
    private static boolean isTwoWay(Object value) {
        if (!(value instanceof AbstractPersistentCollection<?> collection) || collection.getSession() == null) {
            return false;
        }
        var mappings = collection.getSession().getFactory().getMappingMetamodel();
        return mappings.getCollectionDescriptor(collection.getRole()).isInverse();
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
