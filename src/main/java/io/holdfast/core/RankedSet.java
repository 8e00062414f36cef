package io.holdfast.core;

import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * A sorted set that returns the position of an element without counting, for queues of waiters. It is a sorted array:
 * a change shifts the elements after it, which takes microseconds at the maximum of 10,000 waiters.
 */
public final class RankedSet<T extends Comparable<T>> extends AbstractCollection<T> {

    private final List<T> elements = new ArrayList<>();

    @Override
    public boolean add(T element) {
        int found = Collections.binarySearch(elements, element);
        if (found < 0) {
            elements.add(-found - 1, element);
        }
        return found < 0;
    }

    /** Removes the element, if it is there. */
    public void discard(T element) {
        int found = Collections.binarySearch(elements, element);
        if (found >= 0) {
            elements.remove(found);
        }
    }

    /** The elements that are less than this one, which need not be in the set. Valid until the set changes. */
    public List<T> before(T element) {
        int found = Collections.binarySearch(elements, element);
        return Collections.unmodifiableList(elements.subList(0, found < 0 ? -found - 1 : found));
    }

    /** The least element; the set must not be empty. */
    public T first() {
        return elements.getFirst();
    }

    @Override
    public Iterator<T> iterator() {
        return elements.iterator();
    }

    @Override
    public int size() {
        return elements.size();
    }
}
