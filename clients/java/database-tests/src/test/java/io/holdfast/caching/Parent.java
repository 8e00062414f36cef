package io.holdfast.caching;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;

/** An entity with a field for each kind of {@link Association}. A test maps one of them, and the others stay null. */
public class Parent {

    long id;
    List<Child> list;
    Collection<Child> collection;
    Set<Child> set;
    SortedSet<Child> sortedSet;
    Map<Long, Child> map;
    SortedMap<Long, Child> sortedMap;
    Child one;

    /** The target of the associations. Its parent is mapped only if the association is two-way. */
    public static class Child implements Comparable<Child> {

        long id;
        String name;
        Parent parent;

        public String getName() {
            return name;
        }

        @Override
        public int compareTo(Child other) {
            return Long.compare(id, other.id);
        }
    }
}
