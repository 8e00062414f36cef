package io.holdfast.client;

import static io.holdfast.client.CacheRequests.ANY_KEY;

import io.holdfast.client.EntryWrites.Condition;
import io.holdfast.client.EntryWrites.Write;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A cache that is shared by all clients of the cluster. A read sees every write that was acknowledged before it began,
 * also when it is served from a {@linkplain #withLocalCopies local copy}. Concurrent calls share requests.
 *
 * <p>Once a request has exceeded the {@linkplain HoldfastBuilder#cacheRequestLimit cache request limit}, further requests
 * throw {@link ClusterUnavailableException} immediately, until a background probe finds the cache available again.
 *
 * <p>An unconditional deletion or a purge that fails in an outage throws {@link OutcomeUnknownException}, and the client
 * repeats it until it succeeds or the client is closed. Meanwhile, this client returns none of the deleted values. It
 * remembers up to 10,000 keys and as many tags of each cache; further failures are thrown unchanged.
 */
public final class SharedCache {

    private static final System.Logger LOG = System.getLogger(SharedCache.class.getName());

    private static final Duration DEFINE_LIMIT = Duration.ofSeconds(3);
    private static final int BATCH_MAX = 1_000;

    /** A chain of causes can be circular. */
    private static final int CAUSES_MAX = 20;

    /** Members of a cache's description that are not settings. */
    private static final Set<String> NOT_SETTINGS = Set.of("cache", "version", "birth");

    private final Caches.Parts parts;
    private final CacheRequests requests;
    private final EntryReads reads;
    private final PendingDeletions pending;
    private final String name;
    private final Set<String> loggedCodes = ConcurrentHashMap.newKeySet();

    SharedCache(Caches.Parts parts, EntryReads reads) {
        this.parts = parts;
        this.reads = reads;
        requests = parts.requests();
        pending = parts.pendingDeletions();
        name = requests.cache();
    }

    /**
     * Returns a view of this cache that keeps copies of the entries it reads in this process, including missing and absent
     * ones. Reads remain linearizable: every change waits until the copies are dropped. In return, if this process dies
     * or is paused, it delays the next change of those entries by up to 1.5 seconds.
     *
     * <p>The cache must {@linkplain CacheSettings#clientCopies allow client copies}. Otherwise, and whenever this client
     * has no lease from a node, the view reads from the cluster. {@link #getAll} uses existing copies, but adds none.
     * Entries that change too often for a copy to save requests are also read from the cluster.
     *
     * @see HoldfastBuilder#localCopyBytes
     */
    public SharedCache withLocalCopies() {
        return new SharedCache(parts, parts.readsWithCopies());
    }

    /**
     * Sets {@linkplain CacheSettings#clientCopies clientCopies} on the existing cache, and keeps its other settings.
     *
     * @throws HoldfastException if the caller may not define the cache, or a node does not support client copies
     */
    public void allowClientCopies() {
        var path = Request.path("caches", name);
        while (true) {
            var current = send(ANY_KEY, Request.get(path));
            var description = current.json().members();
            if (Boolean.TRUE.equals(description.get("clientCopies"))) {
                return;
            }
            var settings = new LinkedHashMap<String, Object>();
            description.forEach((member, value) -> {
                var setting = member.toString().replaceFirst("(Millis|Percent)$", "");
                settings.put(setting, member.toString().endsWith("Millis") ? value + "ms" : value);
            });
            settings.keySet().removeAll(NOT_SETTINGS);
            settings.put("clientCopies", true);
            // The circuit breaker is bypassed: an unfinished upgrade is a 503 too, but no outage of the cache.
            var request = Request.put(path, settings).header("If-Match", current.header("ETag"));
            if (requests.breaker()
                            .cluster
                            .send(request.accepting(412).within(DEFINE_LIMIT))
                            .status()
                    != 412) {
                return;
            }
        }
    }

    /** Returns the name of the cache. */
    public String name() {
        return name;
    }

    /**
     * Creates the cache if it does not exist, and returns whether it did. An existing cache keeps its settings.
     *
     * @throws HoldfastException if the existing cache could lose entries that one with these settings would not
     */
    public boolean createIfMissing(CacheSettings settings) {
        return createIfMissing(settings.values.members());
    }

    /** Like {@link #createIfMissing(CacheSettings)}, with the settings named as in the HTTP API. */
    public boolean createIfMissing(Map<String, ?> settings) {
        var request = Request.put(Request.path("caches", name), settings);
        return send(ANY_KEY, request.declaring()).status() == 201;
    }

    /** Creates the cache or replaces all of its settings. Settings that are not given revert to their defaults. */
    public void define(CacheSettings settings) {
        send(ANY_KEY, Request.put(Request.path("caches", name), settings.values.members()));
    }

    /** Changes the given settings of the existing cache, and keeps the others. */
    public void update(CacheSettings changes) {
        send(ANY_KEY, Request.patch(Request.path("caches", name), changes.values.members()));
    }

    /** Returns the entry for the key, or empty if there is none. */
    public Optional<CacheEntry> get(String key) {
        pending.complete(key);
        return Wait.uninterruptibly(() -> reads.read(key, Wait.NONE)).entry();
    }

    /**
     * Like {@link #get(String)}, but returns the value in a read-only buffer. This is faster for a {@linkplain
     * #withLocalCopies local copy}, whose bytes need not be duplicated.
     */
    public Optional<ReadOnlyEntry> getReadOnly(String key) {
        pending.complete(key);
        var copy = reads.sharedCopy(key);
        return (copy == null ? get(key) : copy.entry()).map(ReadOnlyEntry::of);
    }

    /**
     * Returns the value for the key, loading and storing it if it is missing. Only one caller in the cluster runs its
     * loader; the others wait for the result.
     *
     * <p>A loaded value is returned without being cached if the entry was changed or deleted during the load, or if it
     * cannot be stored, for example because it is too large. The latter is logged as a warning, once per cause. Threads
     * that were waiting in this client when the load began get that value too.
     *
     * <p>After two loads in a row have failed, the waiting callers all run their loaders. If a loader reads its own
     * key on the same thread, the inner loader runs at once, and only the outer result is stored.
     *
     * @param loader returns the value, or {@code null} if there is none, which is {@linkplain FillLease#fill cached too}
     * @return the value, or {@code null} if there is none; the stale value if its refresh has failed and it is still cached
     * @throws InterruptedException if the thread is interrupted while waiting
     * @throws Exception if the loader throws it; the next waiting caller then loads the value
     */
    public Content get(String key, EntryOptions options, Callable<Content> loader) throws Exception {
        var load = new Caches.Load(key, Thread.currentThread());
        if (parts.loads().contains(load)) {
            return loader.call();
        }
        pending.complete(key);
        var loaded = new CompletableFuture<Content>();
        var found = parts.fillWaits().await(key, reads, loaded);
        var cached = found.value();
        if (found.lease().isEmpty()) {
            return cached;
        }
        parts.loads().add(load);
        try {
            var value = load(key, found.lease().get(), options, loader);
            loaded.complete(FillWaits.copyOf(value)); // this caller may change its bytes before others copy them
            return value;
        } catch (Exception e) {
            var stale = cached == null || isInterrupt(e) ? null : readStale(key);
            if (stale == null) {
                throw e;
            }
            LOG.log(
                    Level.WARNING,
                    "returning the stale value of " + key + " in " + name + ", because its load failed",
                    e);
            return stale;
        } finally {
            parts.loads().remove(load);
        }
    }

    /** Reads the entry again, because it may have been changed or deleted during the load. */
    private Content readStale(String key) {
        try {
            return get(key).filter(CacheEntry::isStale).map(CacheEntry::value).orElse(null);
        } catch (HoldfastException e) {
            return null; // the caller gets the exception of its loader
        }
    }

    private static boolean isInterrupt(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(InterruptedException.class::isInstance);
    }

    private Content load(String key, FillLease lease, EntryOptions options, Callable<Content> loader) throws Exception {
        lease.keepAlive();
        Content value;
        try {
            value = loader.call();
        } catch (Throwable e) {
            lease.release();
            throw e;
        }
        try {
            lease.fill(value, options);
        } catch (HoldfastException e) {
            var level = loggedCodes.add(e.code()) ? Level.WARNING : Level.DEBUG;
            LOG.log(level, "could not store the value loaded for {0} in the cache {1}: {2}", key, name, e.getMessage());
        }
        return value;
    }

    /**
     * Reads an entry and, if it is missing or stale, requests the lease to load it. This method does not wait for another
     * caller's load, so it suits loaders that are asynchronous.
     */
    public CacheLookup getOrLease(String key) {
        pending.complete(key);
        var found = reads.keepsCopies() ? Wait.uninterruptibly(() -> reads.read(key, Wait.NONE)) : null;
        return found != null && FillWaits.isFresh(found)
                ? found
                : reads.lookup(key, send(key, requests.get(key).header("Prefer", "wait=0")));
    }

    /**
     * Reads entries, up to 1,000 in each request. Each read is linearizable, but together they are not a snapshot.
     *
     * @return the entries that exist, in the order of the keys
     */
    public Map<String, CacheEntry> getAll(Collection<String> keys) {
        var entries = new LinkedHashMap<String, CacheEntry>();
        var remote = new ArrayList<String>();
        for (var key : new LinkedHashSet<>(keys)) {
            pending.complete(key);
            var copy = reads.copy(key);
            entries.put(key, copy == null ? null : copy.entry().orElse(null));
            if (copy == null) {
                remote.add(Utf8.requireValid(key));
            }
        }
        BatchParts.of(remote, BATCH_MAX, key -> 3 * key.length()).parts().forEach(part -> readAll(part, entries));
        entries.values().removeIf(Objects::isNull);
        return entries;
    }

    /**
     * Returns all entries whose keys begin with the prefix, ordered by key. They are an atomic snapshot if the prefix has a
     * part in braces, such as <code>{billing}/</code>. The cache must not have a backing store.
     *
     * @throws HoldfastException with the code {@code view-too-large} if there are more than 1,000 entries or 2 MiB
     */
    public Map<String, CacheEntry> view(String prefix) {
        pending.completeAll();
        return parts.views().read(prefix);
    }

    /**
     * Calls the listener with the {@linkplain #view view} of the prefix, and again whenever it has changed. A cache that
     * does not exist is reported as empty.
     */
    public Watch watch(String prefix, Consumer<Map<String, CacheEntry>> listener) {
        return parts.views().watch(prefix, listener);
    }

    private void readAll(List<String> keys, Map<String, CacheEntry> entries) {
        var request = Request.post(requests.path("batch-get"), Map.of("keys", keys, "base64", true));
        var batch = sendBatch(request.readOnly());
        for (var item : batch.results()) {
            var key = item.text("key");
            if (Batch.status(item) == 200) {
                entries.put(key, EntryReads.entry(item));
            } else if (Batch.status(item) == 413) { // the response had no room for this value
                get(key).ifPresent(entry -> entries.put(key, entry));
            } else if (!EntryReads.isMiss(item.text("code"))) {
                throw batch.problem(item);
            }
        }
    }

    /** Writes an entry, and returns its version. */
    public long put(String key, Content value, EntryOptions options) {
        return put(key, value, options, null).getAsLong();
    }

    /** Writes an entry with the cache's default time to live, and returns its version. */
    public long put(String key, Content value) {
        return put(key, value, EntryOptions.defaults());
    }

    /**
     * Writes entries, up to 1,000 and about 512 KiB in each request. The batch is not atomic.
     *
     * @throws BatchException if some entries were not written; positions follow the map's iteration order
     */
    public void putAll(Map<String, Content> values, EntryOptions options) {
        var items = new ArrayList<Write>();
        values.forEach((key, value) -> items.add(new Write(key, Objects.requireNonNull(value), options, null)));
        values.keySet().forEach(pending::complete);
        changeAll("batch-put", items);
    }

    /** Writes an entry if the key has none, and returns whether it did. */
    public boolean putIfAbsent(String key, Content value, EntryOptions options) {
        return insert(key, value, options).isPresent();
    }

    /** Like {@link #putIfAbsent}, but returns the version of the new entry, which {@link #replace} requires. */
    public OptionalLong insert(String key, Content value, EntryOptions options) {
        return put(key, value, options, Condition.NO_ENTRY);
    }

    /** Replaces an entry if it still has the given version, and returns whether it did. */
    public boolean replace(String key, long version, Content value, EntryOptions options) {
        return put(key, value, options, Condition.version(version)).isPresent();
    }

    /** Atomically adds to a counter, and returns the new value. A missing or stale entry counts as zero. */
    public long increment(String key, long delta) {
        return increment(key, delta, EntryOptions.defaults());
    }

    /**
     * Atomically adds to a counter, and returns the new value.
     *
     * @param options used only if the counter is created; an existing one keeps its expiry and tags
     * @throws HoldfastException with the code {@code not-a-number} or {@code number-overflow} if the addition is impossible
     */
    public long increment(String key, long delta, EntryOptions options) {
        var request = Request.post(requests.path(key) + "/increment" + options.query(), Map.of("by", delta));
        pending.complete(key);
        return Long.parseLong(send(key, options.tag(request)).json().requiredText("value"));
    }

    /**
     * Restarts the lifetime of an entry, and keeps its value and tags.
     *
     * @param options the time to live
     * @return false if the entry is missing or stale
     * @throws IllegalArgumentException if the options have tags
     */
    public boolean touch(String key, EntryOptions options) {
        if (options.tagBytes() > 0) {
            throw new IllegalArgumentException("a touch keeps the tags of an entry; call put to change them");
        }
        var request = Request.post(requests.path(key) + "/touch" + options.query(), Map.of());
        pending.complete(key);
        var reply = send(key, request.accepting(404));
        if (reply.status() == 404 && !reply.problem().code().equals("entry-unknown")) {
            throw reply.problem();
        }
        return reply.status() != 404;
    }

    /** Deletes an entry if it exists. Once this method has returned, no node serves the entry. */
    public void delete(String key) {
        pending.delete(List.of(key), () -> parts.deletes().write(new Write(key, null, null, null)));
    }

    /** Deletes an entry if it still has the given version, and returns whether it did. */
    public boolean delete(String key, long version) {
        pending.complete(key);
        return parts.deletes()
                .write(new Write(key, null, null, Condition.version(version)))
                .isPresent();
    }

    /**
     * Deletes the entries for distinct keys, up to 1,000 in each request. The batch is not atomic.
     *
     * @throws BatchException if some entries were not deleted
     */
    public void deleteAll(Collection<String> keys) {
        var writes = keys.stream().map(key -> new Write(key, null, null, null)).toList();
        pending.delete(keys, () -> changeAll("batch-delete", writes));
    }

    /**
     * Deletes the entries whose keys begin with the prefix, and returns their number. The deletion is not atomic, and
     * entries that are written or being loaded meanwhile may remain. To invalidate cached data, use {@link #purge}.
     *
     * @throws HoldfastException if the prefix is empty, or the cache has a backing store
     */
    public long deletePrefix(String prefix) {
        var target = Request.path("caches", name, "entries") + "?prefix=" + Request.encode(Utf8.requireValid(prefix));
        var breaker = requests.breaker();
        long deleted = 0;
        JsonObject result;
        do {
            // The circuit breaker is bypassed, as for views: this needs all data groups.
            result = breaker.cluster
                    .send(Request.delete(target).within(breaker.limit))
                    .json();
            deleted += result.number("deleted", 0);
        } while (result.isTrue("more"));
        return deleted;
    }

    /** Deletes all entries that have at least one of the given tags. */
    public void purge(String... tags) {
        var request = Request.post(Request.path("caches", name, "purge"), Map.of("tags", List.of(tags)));
        pending.purge(List.of(tags), () -> send(ANY_KEY, request));
    }

    private void changeAll(String operation, List<Write> writes) {
        writes.forEach(write -> Utf8.requireValid(write.key()));
        BatchParts.of(writes, BATCH_MAX, Write::bytes).send(part -> {
            var items = part.stream().map(Write::toBatchItem).toList();
            sendBatch(Request.post(requests.path(operation), Map.of("items", items)))
                    .requireSuccess();
        });
    }

    private Batch sendBatch(Request request) {
        var breaker = requests.breaker();
        var batch = Batch.send(
                breaker.cluster,
                request,
                breaker.limit,
                sent -> send(ANY_KEY, sent).json().objects("items"));
        batch.results().stream()
                .filter(item -> Reply.isTransient(Batch.status(item)))
                .findFirst()
                .ifPresent(item -> breaker.onTimeout(name, item.text("key"), batch.problem(item)));
        return batch;
    }

    private OptionalLong put(String key, Content value, EntryOptions options, Condition condition) {
        pending.complete(key);
        return parts.puts().write(new Write(key, Objects.requireNonNull(value, "value"), options, condition));
    }

    private Reply send(String key, Request request) {
        return requests.send(key, request);
    }

    @Override
    public String toString() {
        return "SharedCache[" + name + "]";
    }
}
