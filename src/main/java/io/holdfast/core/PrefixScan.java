package io.holdfast.core;

import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Scans sorted maps by name prefix, page by page. */
public final class PrefixScan {

    private PrefixScan() {}

    /**
     * The values whose names begin with the prefix, in order of name.
     *
     * @param after only names after this one; null for the first page
     * @param newName creates a name from a string
     */
    public static <K extends ResourceName<K>, V> Stream<V> of(
            NavigableMap<K, V> byName, String prefix, @Nullable K after, Function<String, K> newName) {
        return Ranges.stream(startingAt(byName, prefix, after, newName).entrySet())
                .takeWhile(entry -> entry.getKey().value().startsWith(prefix))
                .map(Map.Entry::getValue);
    }

    /** Like {@link #of}, but continues past the last name that begins with the prefix. */
    public static <K extends ResourceName<K>, V> NavigableMap<K, V> startingAt(
            NavigableMap<K, V> byName, String prefix, @Nullable K after, Function<String, K> newName) {
        if (after != null && after.value().compareTo(prefix) >= 0) {
            return byName.tailMap(after, false);
        }
        return prefix.isEmpty() ? byName : byName.tailMap(newName.apply(prefix), true);
    }
}
