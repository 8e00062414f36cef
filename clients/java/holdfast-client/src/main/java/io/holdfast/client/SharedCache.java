package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A cache that is shared by all clients of the cluster. A read sees every write that was acknowledged before it began;
 * the client keeps no local copies.
 *
 * <p>Once a request has exceeded the {@linkplain HoldfastBuilder#cacheRequestLimit cache request limit}, further requests
 * throw {@link ClusterUnavailableException} immediately, until a background probe finds the cache available again.
 */
public final class SharedCache {

    private static final System.Logger LOG = System.getLogger(SharedCache.class.getName());

    private static final Duration POLL = Duration.ofSeconds(20);
    private static final int VALUE_BYTES_MAX = 1 << 20;

    /** The key that is probed after the failure of a request that has no single key. */
    private static final String ANY_KEY = "holdfast-probe";

    private final CacheCircuitBreaker breaker;
    private final BackgroundTasks background;
    private final String name;
    private final Set<String> loggedCodes = ConcurrentHashMap.newKeySet();

    SharedCache(CacheCircuitBreaker breaker, BackgroundTasks background, String name) {
        this.breaker = breaker;
        this.background = background;
        this.name = name;
    }

    /** Returns the name of the cache. */
    public String name() {
        return name;
    }

    /** Creates the cache if it does not exist, and returns whether it did. An existing cache keeps its settings. */
    public boolean createIfMissing(CacheSettings settings) {
        return createIfMissing(settings.values.members());
    }

    /** Like {@link #createIfMissing(CacheSettings)}, with the settings named as in the HTTP API. */
    public boolean createIfMissing(Map<String, ?> settings) {
        return sendConditional(
                ANY_KEY, Request.put(Request.path("caches", name), settings).header("If-None-Match", "*"));
    }

    /** Creates the cache or replaces all of its settings. Settings that are not given revert to their defaults. */
    public void define(CacheSettings settings) {
        send(ANY_KEY, Request.put(Request.path("caches", name), settings.values.members()));
    }

    /** Returns the entry for the key, or empty if there is none. */
    public Optional<CacheEntry> get(String key) {
        return lookup(key, send(key, getRequest(key))).entry();
    }

    /**
     * Returns the value for the key, loading and storing it if it is missing. Only one caller in the cluster runs its
     * loader; the others wait for the result.
     *
     * <p>A loaded value is returned without being cached if the entry was changed or deleted during the load, or if it
     * cannot be stored, for example because it is too large. The latter is logged as a warning, once per cause.
     *
     * @param loader returns the value, or {@code null} if there is none, which is cached for {@code negativeTtl}
     * @return the value, or {@code null} if there is none
     * @throws InterruptedException if the thread is interrupted while waiting
     * @throws Exception if the loader throws it; the next waiting caller then loads the value
     */
    public Content get(String key, EntryOptions options, Callable<Content> loader) throws Exception {
        // A plain read comes first: it is cheaper for the node, and times out sooner than a long poll.
        var wait = Wait.of(Duration.ZERO);
        var found = lookup(key, breaker.send(name, key, getRequest(key), wait));
        var entry = found.entry().filter(candidate -> !candidate.isStale());
        while (entry.isEmpty() && found.lease().isEmpty() && !found.isAbsent()) {
            var poll =
                    getRequest(key).header("Prefer", "wait=" + POLL.toSeconds()).held(POLL);
            found = lookup(key, breaker.send(name, key, poll, wait));
            entry = found.entry();
        }
        return found.lease().isPresent()
                ? load(key, found.lease().get(), options, loader)
                : entry.map(CacheEntry::value).orElse(null);
    }

    private Content load(String key, FillLease lease, EntryOptions options, Callable<Content> loader) throws Exception {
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
        return lookup(key, send(key, getRequest(key).header("Prefer", "wait=0")));
    }

    private Request getRequest(String key) {
        return Request.get(path(key)).accepting(404);
    }

    private CacheLookup lookup(String key, Reply reply) {
        var lease = Optional.of(reply.header("Fill-Lease"))
                .filter(header -> !header.isEmpty())
                .map(header -> new FillLease(this, background, key, header.split(";")[0]));
        if (reply.status() != 404) {
            var content = new Content(reply.header("Content-Type"), reply.body());
            boolean isStale = reply.header("Cache-Status").contains("detail=stale");
            return new CacheLookup(Optional.of(new CacheEntry(content, version(reply), isStale)), lease, false);
        }
        var problem = reply.problem();
        if (!isMiss(problem.code())) {
            throw problem;
        }
        return new CacheLookup(Optional.empty(), lease, problem.code().equals("entry-absent"));
    }

    private static boolean isMiss(String code) {
        return code.equals("entry-unknown") || code.equals("entry-absent");
    }

    private static long version(Reply reply) {
        return Long.parseUnsignedLong(reply.header("ETag").replace("\"", ""));
    }

    /**
     * Reads up to 1,000 entries in one request. Each read is linearizable, but together they are not a snapshot. JSON
     * values are returned without insignificant white space.
     *
     * @return the entries that exist, in the order of the keys
     */
    public Map<String, CacheEntry> getAll(Collection<String> keys) {
        var entries = new LinkedHashMap<String, CacheEntry>();
        if (keys.isEmpty()) {
            return entries;
        }
        var batch = sendBatch(Request.post(
                        path("batch-get"),
                        Map.of("keys", keys.stream().distinct().toList()))
                .readOnly());
        for (var item : batch.results()) {
            var key = item.text("key");
            if (Batch.status(item) == 200) {
                boolean isStale = item.number("remainingMillis", 1) <= 0;
                entries.put(key, new CacheEntry(Content.decode(item, "value"), item.token("version"), isStale));
            } else if (Batch.status(item) == 413) { // the response had no room for this value
                get(key).ifPresent(entry -> entries.put(key, entry));
            } else if (!isMiss(item.text("code"))) {
                throw batch.problem(item);
            }
        }
        return entries;
    }

    Request putRequest(String key, Content value, EntryOptions options) {
        if (value.bytes().length > VALUE_BYTES_MAX) {
            var message = "the value for the key " + key + " in the cache " + name + " has " + value.bytes().length
                    + " bytes, but the limit is " + VALUE_BYTES_MAX + "; store a smaller value";
            throw new HoldfastException("body-too-large", 413, message, Map.of(), null);
        }
        return options.tag(Request.put(path(key) + options.query(), value.bytes(), value.type()));
    }

    /** Writes an entry, and returns its version. */
    public long put(String key, Content value, EntryOptions options) {
        return version(send(key, putRequest(key, value, options)));
    }

    /** Writes an entry with the cache's default time to live, and returns its version. */
    public long put(String key, Content value) {
        return put(key, value, EntryOptions.defaults());
    }

    /**
     * Writes up to 1,000 entries in one request. The batch is not atomic.
     *
     * @throws BatchException if some entries were not written; positions follow the map's iteration order
     */
    public void putAll(Map<String, Content> values, EntryOptions options) {
        var items = new ArrayList<Map<String, Object>>();
        values.forEach((key, value) -> {
            var item = options.members();
            item.putAll(Map.of(
                    "key", key, "value", value.base64(), "valueEncoding", "base64", "contentType", value.type()));
            items.add(item);
        });
        changeAll("batch-put", items);
    }

    /** Writes an entry if the key has none, and returns whether it did. */
    public boolean putIfAbsent(String key, Content value, EntryOptions options) {
        return sendConditional(key, putRequest(key, value, options).header("If-None-Match", "*"));
    }

    /** Replaces an entry if it still has the given version, and returns whether it did. */
    public boolean replace(String key, long version, Content value, EntryOptions options) {
        return sendConditional(key, putRequest(key, value, options).header("If-Match", etag(version)));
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
        var request = Request.post(path(key) + "/increment" + options.query(), Map.of("by", delta));
        return Long.parseLong(send(key, options.tag(request)).json().text("value"));
    }

    /** Deletes an entry if it exists. Once this method has returned, no node serves the entry. */
    public void delete(String key) {
        send(key, Request.delete(path(key)));
    }

    /** Deletes an entry if it still has the given version, and returns whether it did. */
    public boolean delete(String key, long version) {
        return sendConditional(key, Request.delete(path(key)).header("If-Match", etag(version)));
    }

    /**
     * Deletes the entries for up to 1,000 distinct keys in one request. The batch is not atomic.
     *
     * @throws BatchException if some entries were not deleted
     */
    public void deleteAll(Collection<String> keys) {
        changeAll("batch-delete", keys.stream().map(key -> Map.of("key", key)).toList());
    }

    /** Deletes all entries that have at least one of the given tags. */
    public void purge(String... tags) {
        send(ANY_KEY, Request.post(Request.path("caches", name, "purge"), Map.of("tags", List.of(tags))));
    }

    private void changeAll(String operation, List<?> items) {
        if (!items.isEmpty()) {
            sendBatch(Request.post(path(operation), Map.of("items", items))).requireSuccess();
        }
    }

    private Batch sendBatch(Request request) {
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

    private boolean sendConditional(String key, Request request) {
        return send(key, request.accepting(412)).status() != 412;
    }

    Reply send(String key, Request request) {
        return Wait.uninterruptibly(() -> breaker.send(name, key, request, Wait.NONE));
    }

    private static String etag(long version) {
        return "\"" + Long.toUnsignedString(version) + "\"";
    }

    String path(String key) {
        return Request.path("caches", name, "entries", key);
    }

    @Override
    public String toString() {
        return "SharedCache[" + name + "]";
    }
}
