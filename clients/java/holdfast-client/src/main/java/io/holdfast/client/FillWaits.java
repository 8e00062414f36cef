package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Waits for missing entries of one cache. Of the threads that miss a key, only one at a time waits at a node. The others
 * wait for that thread and then read again: its result may be older than their calls.
 */
final class FillWaits {

    private static final System.Logger LOG = System.getLogger(FillWaits.class.getName());
    private static final Duration POLL = Duration.ofSeconds(20);

    private final CacheRequests requests;
    private final Map<String, CompletableFuture<Void>> polls = new ConcurrentHashMap<>();

    FillWaits(CacheRequests requests) {
        this.requests = requests;
    }

    /** Returns an entry, its recorded absence, or the lease to load it. A stale entry is returned only without a lease. */
    CacheLookup await(String key, EntryReads reads) throws InterruptedException {
        var wait = Wait.of(Duration.ZERO);
        while (true) {
            // A plain read comes first: it is cheaper for the node, and times out sooner than a long poll.
            var found = reads.read(key, wait);
            if (isFresh(found) || found.lease().isPresent()) {
                return found;
            }
            var own = new CompletableFuture<Void>();
            var other = polls.putIfAbsent(key, own);
            if (other != null) {
                wait.await(other, Wait.FOREVER.toNanos());
                continue;
            }
            try {
                return poll(key, reads, wait);
            } finally {
                polls.remove(key);
                own.complete(null);
            }
        }
    }

    static boolean isFresh(CacheLookup found) {
        return found.isAbsent()
                || found.entry().filter(entry -> !entry.isStale()).isPresent();
    }

    private CacheLookup poll(String key, EntryReads reads, Wait wait) throws InterruptedException {
        var usual = Wait.of(POLL);
        boolean hasWarned = false;
        // Long polls have no bulkhead, so in a burst only keys that another client is loading get one.
        for (boolean waits = polls.size() <= Bulkhead.SLOTS; ; waits = true) {
            var time = waits ? POLL : Duration.ZERO;
            var poll = requests.get(key)
                    .header("Prefer", "wait=" + time.toSeconds())
                    .held(time);
            var found = reads.lookup(key, requests.send(key, poll, wait));
            if (found.entry().isPresent() || found.lease().isPresent() || found.isAbsent()) {
                return found;
            }
            if (!hasWarned && usual.isOver()) {
                hasWarned = true;
                LOG.log(
                        Level.WARNING,
                        "still waiting for another load of {0} in the cache {1}; check that its loader is not blocked",
                        key,
                        requests.cache());
            }
        }
    }
}
