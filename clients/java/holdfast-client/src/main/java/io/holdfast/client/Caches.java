package io.holdfast.client;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The state that all handles of a cache share within one client, so that their calls can share requests. */
final class Caches implements AutoCloseable {

    /** A loader that is running. */
    record Load(String key, Thread thread) {}

    /** @param readsWithCopies the reads of handles that keep local copies */
    record Parts(
            CacheRequests requests,
            EntryReads reads,
            EntryReads readsWithCopies,
            EntryWrites puts,
            EntryWrites deletes,
            PendingDeletions pendingDeletions,
            FillWaits fillWaits,
            Set<Load> loads,
            CacheViews views) {}

    private final CacheCircuitBreaker breaker;
    private final BackgroundTasks background;
    private final CopyLease lease;
    private final Map<String, Parts> byName = new ConcurrentHashMap<>();

    Caches(CacheCircuitBreaker breaker, BackgroundTasks background, CopyLease lease) {
        this.breaker = breaker;
        this.background = background;
        this.lease = lease;
    }

    SharedCache get(String name) {
        var parts = byName.computeIfAbsent(name, this::create);
        return new SharedCache(parts, parts.reads());
    }

    private Parts create(String name) {
        var requests = new CacheRequests(breaker, name);
        var reads = new EntryReads(requests, background);
        return new Parts(
                requests,
                reads,
                reads.withCopies(lease),
                new EntryWrites(requests, background, "batch-put"),
                new EntryWrites(requests, background, "batch-delete"),
                new PendingDeletions(requests, background),
                new FillWaits(requests),
                ConcurrentHashMap.newKeySet(),
                new CacheViews(requests, background));
    }

    @Override
    public void close() {
        lease.close();
    }
}
