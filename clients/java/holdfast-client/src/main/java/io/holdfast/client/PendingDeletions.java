package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Completes the deletions and purges of one cache that an outage has interrupted, so that their entries do not return
 * afterwards. Each read and write first completes those that concern it: it must neither see a deleted value nor be
 * undone by a late deletion.
 */
final class PendingDeletions {

    private static final System.Logger LOG = System.getLogger(SharedCache.class.getName());

    /** For keys and tags separately. */
    private static final int PENDING_MAX = 10_000;

    private static final int BATCH_MAX = 500;
    private static final int KEY_BYTES_MAX = 512;

    private final CacheRequests requests;
    private final BackgroundTasks background;

    /** Each key or tag has the number of its latest failure, which an earlier attempt does not make up for. */
    private final Map<String, Long> keys = new ConcurrentHashMap<>();

    private final Map<String, Long> tags = new ConcurrentHashMap<>();

    /** True while anything is pending. Otherwise, this flag is all that a read costs. */
    private volatile boolean isRepeating;

    private long failures;

    /** Its result is why some deletions remain. */
    private CompletableFuture<@Nullable HoldfastException> attempt = CompletableFuture.completedFuture(null);

    PendingDeletions(CacheRequests requests, BackgroundTasks background) {
        this.requests = requests;
        this.background = background;
    }

    /** Runs a deletion. If it fails temporarily, repeats it in the background. */
    void delete(Collection<String> deleted, Runnable deletion) {
        try {
            deletion.run();
        } catch (BatchException e) {
            var byPosition = List.copyOf(deleted);
            var remaining = e.failures().entrySet().stream()
                    .filter(item -> isTemporary(item.getValue())
                            || item.getValue().code().equals("not-sent"))
                    .map(item -> byPosition.get(item.getKey()));
            add(keys, remaining.filter(PendingDeletions::isValid).toList());
            throw e;
        } catch (HoldfastException e) {
            throw onFailure(
                    e, keys, deleted.stream().filter(PendingDeletions::isValid).toList());
        }
    }

    /** Like {@link #delete}, for a purge. */
    void purge(List<String> purged, Runnable purge) {
        try {
            purge.run();
        } catch (HoldfastException e) {
            throw onFailure(e, tags, purged);
        }
    }

    /** No entry has an invalid key, and one would fail its whole batch. */
    private static boolean isValid(String key) {
        return CacheRequests.isPlain(key) && key.getBytes(StandardCharsets.UTF_8).length <= KEY_BYTES_MAX;
    }

    private HoldfastException onFailure(HoldfastException failure, Map<String, Long> pending, List<String> names) {
        return isTemporary(failure) && add(pending, names)
                ? new OutcomeUnknownException(failure.getMessage() + "; the client repeats the deletion", failure)
                : failure;
    }

    private synchronized boolean add(Map<String, Long> pending, List<String> names) {
        long added = names.stream().filter(name -> !pending.containsKey(name)).count();
        if (names.isEmpty() || pending.size() + added > PENDING_MAX) {
            return false;
        }
        names.forEach(name -> pending.put(name, ++failures));
        if (!isRepeating) {
            isRepeating = true;
            background.schedule(this::repeat, 0);
        }
        return true;
    }

    private void repeat() throws InterruptedException {
        try {
            do {
                requests.breaker().cluster.pauseBeforeRepeating(Wait.of(Wait.FOREVER));
                Wait.of(Wait.FOREVER).await(attempt(), Wait.FOREVER.toNanos());
            } while (keepsRepeating());
        } catch (InterruptedException | ClientClosedException e) {
            LOG.log(Level.WARNING, "giving up the pending deletions in the cache {0}: closed", requests.cache());
            throw e;
        }
    }

    private synchronized boolean keepsRepeating() {
        isRepeating = affectsAny();
        return isRepeating;
    }

    private boolean affects(String key) {
        return !tags.isEmpty() || keys.containsKey(key);
    }

    private boolean affectsAny() {
        return !tags.isEmpty() || !keys.isEmpty();
    }

    /** @throws ClusterUnavailableException if the entry may still be waiting for its deletion */
    void complete(String key) {
        if (isRepeating) {
            completeWhile(() -> affects(key));
        }
    }

    void completeAll() {
        completeWhile(this::affectsAny);
    }

    private void completeWhile(BooleanSupplier isAffected) {
        var cluster = requests.breaker().cluster;
        while (isAffected.getAsBoolean()) {
            requests.breaker().requireAvailable(requests.cache());
            var current = attempt();
            boolean hasEnded = Wait.uninterruptibly(() -> cluster.await(current, Wait.NONE));
            var failure = current.getNow(null);
            if ((!hasEnded || failure != null) && isAffected.getAsBoolean()) {
                throw new ClusterUnavailableException(
                        "an earlier deletion in the cache " + requests.cache()
                                + " is pending, so the request was not sent",
                        failure);
            }
        }
    }

    /** One attempt runs at a time, so none is in progress for a key that is no longer pending. */
    private synchronized CompletableFuture<@Nullable HoldfastException> attempt() {
        if (attempt.isDone()) {
            var next = new CompletableFuture<@Nullable HoldfastException>();
            attempt = next;
            background.schedule(
                    () -> {
                        try {
                            next.complete(sendAll());
                        } catch (HoldfastException e) {
                            next.complete(e);
                        } finally {
                            next.complete(null);
                        }
                    },
                    0);
        }
        return attempt;
    }

    private @Nullable HoldfastException sendAll() {
        HoldfastException failure = null;
        var pending = new HashMap<>(keys);
        for (var part : BatchParts.of(pending.keySet(), BATCH_MAX, key -> 3 * key.length())
                .parts()) {
            var items = part.stream().map(key -> Map.of("key", key)).toList();
            var request = Request.post(requests.path("batch-delete"), Map.of("items", items));
            var batch = new Batch(request, send(request).objects("items"));
            for (var item : batch.results()) {
                if (isTemporary(Batch.status(item))) {
                    part.remove(item.text("key"));
                    failure = batch.problem(item);
                }
            }
            part.forEach(key -> keys.remove(key, pending.get(key)));
        }
        new HashMap<>(tags).forEach((tag, number) -> {
            send(Request.post(Request.path("caches", requests.cache(), "purge"), Map.of("tags", List.of(tag))));
            tags.remove(tag, number);
        });
        return failure;
    }

    /** Returns an empty result if the request can never succeed. */
    private JsonObject send(Request request) {
        try {
            return requests.send(CacheRequests.ANY_KEY, request).json();
        } catch (HoldfastException e) {
            if (isTemporary(e)) {
                throw e;
            }
            var level = e.code().equals("cache-unknown") ? Level.DEBUG : Level.WARNING;
            LOG.log(level, "giving up the pending deletions in the cache {0}: {1}", requests.cache(), e.getMessage());
            return JsonObject.of(null);
        }
    }

    private static boolean isTemporary(HoldfastException failure) {
        return failure instanceof ClusterUnavailableException
                || failure instanceof OutcomeUnknownException
                || isTemporary(failure.status());
    }

    private static boolean isTemporary(int status) {
        return status == 429 || Reply.isTransient(status);
    }
}
