package io.holdfast.core;

import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Ranges of sorted maps. */
public final class Ranges {

    private Ranges() {}

    /**
     * Streams the values or entries of a range lazily. The range's own {@code stream()} counts all elements first,
     * even if only a few are read.
     */
    public static <T> Stream<T> stream(Iterable<T> range) {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(range.iterator(), Spliterator.ORDERED), false);
    }
}
