package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Waits for missing entries of one cache. Of the threads that miss a key, only one at a time waits at a node. The others
 * wait for that thread and then read again: the entry that it has found may be older than their calls. If it obtains the
 * lease instead, its load begins after their calls, so they may use the value even if the cache refuses to store it.
 */
final class FillWaits {

    private static final System.Logger LOG = System.getLogger(FillWaits.class.getName());
    private static final Duration POLL = Duration.ofSeconds(20);

    /** @param value null if there is none, and stale if there is a lease */
    record Outcome(Content value, Optional<FillLease> lease) {
        static Outcome of(CacheLookup found) {
            return new Outcome(found.entry().map(CacheEntry::value).orElse(null), found.lease());
        }
    }

    private record Poll(CompletableFuture<Void> ended, CompletableFuture<Content> loaded) {}

    private final CacheRequests requests;
    private final Map<String, Poll> polls = new ConcurrentHashMap<>();

    FillWaits(CacheRequests requests) {
        this.requests = requests;
    }

    /**
     * Returns a value, its absence, or the lease to load it.
     *
     * @param loaded to be completed by the caller with the value that it loads under the lease, for other threads
     */
    Outcome await(String key, EntryReads reads, CompletableFuture<Content> loaded) throws InterruptedException {
        var wait = Wait.of(Duration.ZERO);
        var shared = new CompletableFuture<Content>();
        while (!shared.isDone()) {
            // A plain read comes first: it is cheaper for the node, and times out sooner than a long poll.
            var found = reads.read(key, wait);
            if (isFresh(found) || found.lease().isPresent()) {
                return Outcome.of(found);
            }
            if (shared.isDone()) {
                break;
            }
            var own = new Poll(new CompletableFuture<>(), loaded);
            var other = polls.putIfAbsent(key, own);
            if (other != null) {
                other.loaded.thenAccept(value -> shared.complete(copyOf(value)));
                wait.await(CompletableFuture.anyOf(other.ended, shared), Wait.FOREVER.toNanos());
                continue;
            }
            try {
                return Outcome.of(poll(key, reads, wait));
            } finally {
                polls.remove(key);
                own.ended.complete(null);
            }
        }
        return new Outcome(shared.join(), Optional.empty());
    }

    static Content copyOf(Content value) {
        return value == null ? null : new Content(value.type(), value.bytes().clone());
    }

    static boolean isFresh(CacheLookup found) {
        return found.isAbsent()
                || found.entry().filter(entry -> !entry.isStale()).isPresent();
    }

    private CacheLookup poll(String key, EntryReads reads, Wait wait) throws InterruptedException {
        var untilWarning = Wait.of(POLL);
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
            if (!hasWarned && untilWarning.isOver()) {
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
