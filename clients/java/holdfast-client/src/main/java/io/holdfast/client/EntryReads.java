package io.holdfast.client;

import io.holdfast.client.CopyTable.Moment;
import java.lang.System.Logger.Level;
import java.text.Normalizer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Reads the entries of one cache: from local copies if they are wanted, and otherwise in shared requests. */
final class EntryReads implements Coalescer.Operation<String, CacheLookup> {

    private static final System.Logger LOG = System.getLogger(EntryReads.class.getName());

    private static final int KEYS_MAX = 256;

    /** With up to this many concurrent reads, plain requests are faster: a batch returns with its slowest key. */
    private static final int UNSHARED_READS_MAX = 8;

    /** How long no copies are requested after a node has refused them. */
    private static final Duration SUSPENSION = Duration.ofSeconds(10);

    private final CacheRequests requests;
    private final BackgroundTasks background;
    private final CopyLease lease;
    private final EntryReads withoutCopies;
    private final CopyAdmission admission = new CopyAdmission();
    private final String normalizedName;
    private final Coalescer<String, CacheLookup> coalescer;
    private final AtomicInteger reads = new AtomicInteger();
    private volatile Wait copiesSuspended = Wait.NONE;

    /** Creates reads that keep no copies. */
    EntryReads(CacheRequests requests, BackgroundTasks background) {
        this(requests, background, null, null);
    }

    private EntryReads(CacheRequests requests, BackgroundTasks background, CopyLease lease, EntryReads withoutCopies) {
        this.requests = requests;
        this.background = background;
        this.lease = lease;
        this.withoutCopies = withoutCopies;
        normalizedName = Normalizer.normalize(requests.cache(), Normalizer.Form.NFC);
        coalescer = new Coalescer<>(this, background);
    }

    /** Returns reads that keep copies, and delegate to this object for entries that change too often. */
    EntryReads withCopies(CopyLease copyLease) {
        return new EntryReads(requests, background, copyLease, this);
    }

    boolean keepsCopies() {
        return lease != null;
    }

    /** Returns the entry from a local copy, or null if there is none. */
    CacheLookup copy(String key) {
        var copy = sharedCopy(key);
        return copy == null ? null : withOwnBytes(copy);
    }

    /** Like {@link #copy}, but with the bytes that all readers share, which must not be modified. */
    CacheLookup sharedCopy(String key) {
        var table = lease == null ? null : lease.table();
        return table == null ? null : table.get(new CopyTable.Key(normalizedName, key));
    }

    CacheLookup read(String key, Wait wait) throws InterruptedException {
        if (!keepsCopies()) {
            return fetch(key, wait);
        }
        var copy = copy(key);
        if (copy != null) {
            return copy;
        }
        var found = admission.admits(key) ? fetch(key, wait) : withoutCopies.fetch(key, wait);
        admission.recordRead(key, found.entry().map(CacheEntry::version).orElse(0L));
        return found;
    }

    private CacheLookup fetch(String key, Wait wait) throws InterruptedException {
        try {
            boolean isBatched = reads.incrementAndGet() > UNSHARED_READS_MAX || keepsCopies();
            return isBatched && CacheRequests.isPlain(key)
                    ? coalescer.call(key, wait)
                    : lookup(key, requests.send(key, requests.get(key), wait));
        } finally {
            reads.decrementAndGet();
        }
    }

    @Override
    public CacheLookup sendAlone(String key, Wait wait) throws InterruptedException {
        var found = table() == null ? null : readAll(List.of(key), wait).get(key);
        return found != null ? withOwnBytes(found) : lookup(key, requests.send(key, requests.get(key), wait));
    }

    @Override
    public void sendTogether(List<Coalescer.Call<String, CacheLookup>> calls) throws InterruptedException {
        var found = readAll(calls.stream().map(call -> call.item).distinct().toList(), Wait.of(Duration.ZERO));
        for (var call : calls) {
            var lookup = found.get(call.item);
            if (lookup != null) {
                call.complete(withOwnBytes(lookup));
            }
        }
    }

    @Override
    public Coalescer.Admission<String> newBatch() {
        var count = new AtomicInteger();
        return key -> count.incrementAndGet() <= KEYS_MAX;
    }

    /** Returns the table for new copies, or null if none can be kept now. */
    private CopyTable table() {
        var table = lease == null || !copiesSuspended.isOver() ? null : lease.table();
        return table != null && table.isValid(Moment.now()) ? table : null;
    }

    /** Reads distinct keys in one request. Those that are missing from the result must be read with a plain request. */
    private Map<String, CacheLookup> readAll(List<String> keys, Wait wait) throws InterruptedException {
        var table = table();
        var body = new LinkedHashMap<String, Object>(Map.of("keys", keys, "base64", true));
        if (table != null) {
            body.putAll(Map.of("client", lease.client, "lease", table.lease));
        }
        var request = Request.post(requests.path("batch-get"), body).readOnly();
        if (table == null) {
            return send(keys, request, null, wait);
        }
        keys.forEach(key -> table.beginRead(new CopyTable.Key(normalizedName, key), request));
        try {
            return send(keys, request.toNode(table.node), table, wait);
        } finally {
            keys.forEach(key -> table.endRead(new CopyTable.Key(normalizedName, key), request));
        }
    }

    private Map<String, CacheLookup> send(List<String> keys, Request request, CopyTable table, Wait wait)
            throws InterruptedException {
        var sent = Moment.now();
        var found = new HashMap<String, CacheLookup>();
        for (var item : items(keys.get(0), request, wait)) {
            var lookup = lookup(item);
            if (lookup != null) {
                found.put(item.text("key"), lookup);
                long copyMillis = item.number("copyMillis", 0);
                if (table != null && copyMillis > 0) {
                    var key = new CopyTable.Key(normalizedName, item.text("key"));
                    table.keep(key, request, lookup, sent.plusMillis(copyMillis), admission);
                }
            }
        }
        return found;
    }

    private List<JsonObject> items(String firstKey, Request request, Wait wait) throws InterruptedException {
        try {
            return requests.send(firstKey, request, wait).json().objects("items");
        } catch (HoldfastException e) {
            if (!e.code().equals("client-copies-disabled")) {
                throw e;
            }
            var level = copiesSuspended.isZero() ? Level.WARNING : Level.DEBUG;
            copiesSuspended = Wait.of(SUSPENSION);
            LOG.log(level, "the cache {0} is read without local copies: {1}", requests.cache(), e.getMessage());
            return List.of();
        }
    }

    /** Returns null for a failure. */
    private static CacheLookup lookup(JsonObject item) {
        if (Batch.status(item) == 200) {
            return new CacheLookup(Optional.of(entry(item)), Optional.empty(), false);
        }
        var code = item.text("code");
        return isMiss(code) ? new CacheLookup(Optional.empty(), Optional.empty(), code.equals("entry-absent")) : null;
    }

    /** Converts an item of a batch that has status 200. */
    static CacheEntry entry(JsonObject item) {
        boolean isStale = item.number("remainingMillis", 1) <= 0;
        return new CacheEntry(Content.decode(item, "value"), item.token("version"), isStale);
    }

    /** Converts the response to a plain read. */
    CacheLookup lookup(String key, Reply reply) {
        var fillLease = Optional.of(reply.header("Fill-Lease"))
                .filter(header -> !header.isEmpty())
                .map(header -> new FillLease(requests, background, key, header));
        if (reply.status() != 404) {
            var content = new Content(reply.header("Content-Type"), reply.body());
            boolean isStale = reply.header("Cache-Status").contains("detail=stale");
            var entry = new CacheEntry(content, CacheRequests.version(reply), isStale);
            return new CacheLookup(Optional.of(entry), fillLease, false);
        }
        var problem = reply.problem();
        if (!isMiss(problem.code())) {
            throw problem;
        }
        return new CacheLookup(Optional.empty(), fillLease, problem.code().equals("entry-absent"));
    }

    static boolean isMiss(String code) {
        return code.equals("entry-unknown") || code.equals("entry-absent");
    }

    /** Copies the value, which callers may change. */
    private static CacheLookup withOwnBytes(CacheLookup shared) {
        if (shared.entry().isEmpty()) {
            return shared;
        }
        var entry = shared.entry().get();
        var value = new Content(entry.value().type(), entry.value().bytes().clone());
        return new CacheLookup(
                Optional.of(new CacheEntry(value, entry.version(), entry.isStale())), Optional.empty(), false);
    }
}
