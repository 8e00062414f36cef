package io.holdfast.queue.catalog;

import io.holdfast.queue.QueueName;
import java.util.Collections;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The names of the queues that share a key, such as a topic. Queues whose key is null are not indexed. */
final class QueueIndex<K extends Comparable<K>> {

    private final TreeMap<K, TreeSet<QueueName>> queues = new TreeMap<>();

    Set<QueueName> of(@Nullable K key) {
        var names = key == null ? null : queues.get(key);
        return names == null ? Collections.emptySortedSet() : names;
    }

    Set<K> keys() {
        return queues.keySet();
    }

    void add(@Nullable K key, QueueName queue) {
        if (key != null) {
            queues.computeIfAbsent(key, _ -> new TreeSet<>()).add(queue);
        }
    }

    void remove(@Nullable K key, QueueName queue) {
        if (key != null) {
            queues.computeIfPresent(key, (_, names) -> names.remove(queue) && names.isEmpty() ? null : names);
        }
    }
}
