package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientInvalidation;
import io.holdfast.cache.ClientView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of one client's lease in a {@link ClientDirectory}. */
final class ClientLease {

    /** A copy that the client may have. It stays registered until the client has confirmed its invalidation. */
    static final class Copy {

        /** Approximate memory of a registration without its key and tags. */
        private static final int OVERHEAD_BYTES = 320;

        final ClientLease lease;
        final CacheKey key;
        final int group;
        final List<String> tags;
        final int bytes;

        /** The sequence of its invalidation; 0 if there is none yet. */
        long sequence;

        Copy(ClientLease lease, CacheKey key, int group, List<String> tags) {
            this.lease = lease;
            this.key = key;
            this.group = group;
            this.tags = tags;
            this.bytes = OVERHEAD_BYTES
                    + 2 * key.key().length()
                    + tags.stream().mapToInt(tag -> 48 + tag.length()).sum();
        }
    }

    /** An unconfirmed invalidation and the copies that it concerns. */
    record Recall(ClientInvalidation invalidation, List<Copy> copies, long sinceMillis) {}

    /** An action that waits until the client has confirmed the given sequence. */
    record Wait(long sequence, long sinceMillis, Runnable action) {}

    final String id;
    final ClientIdentity client;

    /** The copies that have not been invalidated. */
    final Map<CacheKey, Copy> held = new LinkedHashMap<>();

    final Deque<Recall> recalls = new ArrayDeque<>();
    final Deque<Wait> waits = new ArrayDeque<>();

    /** The number of copies, invalidated or not, by data group. A group without copies has no entry. */
    final Map<Integer, Integer> copiesByGroup = new TreeMap<>();

    long endsMillis;
    long lastSequence;
    boolean isPenalized;

    ClientLease(String id, ClientIdentity client, long endsMillis) {
        this.id = id;
        this.client = client;
        this.endsMillis = endsMillis;
    }

    /** @param key null if the client must drop all entries of the cache */
    void recall(CacheName cache, @Nullable String key, List<Copy> copies, long nowMillis) {
        lastSequence++;
        for (var copy : copies) {
            copy.sequence = lastSequence;
            held.remove(copy.key);
        }
        recalls.add(new Recall(new ClientInvalidation(lastSequence, cache, key), copies, nowMillis));
    }

    ClientView view(long nowMillis) {
        return new ClientView(
                client.name(), client.principal(), Math.max(0, endsMillis - nowMillis), held.size(), recalls.size());
    }
}
