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
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.proxy.HibernateProxy;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Replaces Hibernate's collections and proxies, without ever loading one. It also works if Hibernate is absent. */
final class HibernateValues {

    static final boolean IS_PRESENT = ClassUtils.isPresent(
            "org.hibernate.collection.spi.PersistentCollection", HibernateValues.class.getClassLoader());

    private HibernateValues() {}

    static boolean isCollection(Object value) {
        return IS_PRESENT && value instanceof PersistentCollection;
    }

    /** Returns the entity of a proxy, a JDK copy of a persistent collection, or else the value itself. */
    static Object unwrap(Object value) {
        if (IS_PRESENT && value instanceof HibernateProxy proxy) {
            requireLoaded(proxy, proxy.getHibernateLazyInitializer().getEntityName());
            return Hibernate.unproxy(proxy);
        }
        return isCollection(value) ? copy(value, true) : value;
    }

    /** @param keepsComparator false if the field does not need the comparator, which may be impossible to cache */
    static Object copy(Object collection, boolean keepsComparator) {
        requireLoaded(collection, ((PersistentCollection<?>) collection).getRole());
        if (collection instanceof Map<?, ?> map) {
            return keepsComparator && map instanceof SortedMap<?, ?> sorted
                    ? new TreeMap<>(sorted)
                    : new LinkedHashMap<>(map);
        }
        if (collection instanceof Set<?> set) {
            return keepsComparator && set instanceof SortedSet<?> sorted
                    ? new TreeSet<>(sorted)
                    : new LinkedHashSet<>(set);
        }
        return new ArrayList<>((Collection<?>) collection);
    }

    private static void requireLoaded(Object association, @Nullable String name) {
        if (!Hibernate.isInitialized(association)) {
            throw new IllegalArgumentException("a lazy association (" + name + ") is not loaded; cache a record with"
                    + " copies of the data, or, if the association is one-way, load it with Hibernate.initialize");
        }
    }
}
