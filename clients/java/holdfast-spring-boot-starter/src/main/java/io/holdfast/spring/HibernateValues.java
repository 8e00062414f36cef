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

    private static final boolean IS_PRESENT = ClassUtils.isPresent(
            "org.hibernate.collection.spi.PersistentCollection", HibernateValues.class.getClassLoader());

    private HibernateValues() {}

    static boolean isCollection(Object value) {
        return IS_PRESENT && value instanceof PersistentCollection;
    }

    /** Returns the entity of a proxy, a JDK copy of a persistent collection, or else the value itself. */
    static @Nullable Object unwrap(@Nullable Object value) {
        if (IS_PRESENT && value instanceof HibernateProxy proxy) {
            requireLoaded(proxy, proxy.getHibernateLazyInitializer().getEntityName());
            return Hibernate.unproxy(proxy);
        }
        return value != null && isCollection(value) ? copy(value, true) : value;
    }

    /** @param keepsComparator false if the field does not need the comparator, which may be impossible to cache */
    static Object copy(Object collection, boolean keepsComparator) {
        requireLoaded(collection, ((PersistentCollection<?>) collection).getRole());
        return switch (collection) {
            case SortedMap<?, ?> sorted when keepsComparator -> new TreeMap<>(sorted);
            case SortedSet<?> sorted when keepsComparator -> new TreeSet<>(sorted);
            case Map<?, ?> map -> new LinkedHashMap<>(map);
            case Set<?> set -> new LinkedHashSet<>(set);
            default -> new ArrayList<>((Collection<?>) collection);
        };
    }

    private static void requireLoaded(Object association, @Nullable String name) {
        if (!Hibernate.isInitialized(association)) {
            throw new IllegalArgumentException("a lazy association (" + name + ") is not loaded; cache a record with"
                    + " copies of the data, or, if the association is one-way, load it with Hibernate.initialize");
        }
    }
}
