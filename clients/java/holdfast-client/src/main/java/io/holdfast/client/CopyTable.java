package io.holdfast.client;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The copies of cache entries that a client holds under one lease. Reading does not lock the table. When it is full, the
 * oldest copy that has not been read since it was last considered is evicted (second chance).
 */
final class CopyTable {

    /** Approximate memory of a copy without its key and value. */
    private static final int OVERHEAD_BYTES = 300;

    /** @param cache in Unicode NFC, as the node names it */
    record Key(String cache, String key) {}

    /** A point in time by both clocks, because the monotonic one may stop while the machine is suspended. */
    record Moment(long nanos, long wallMillis) {

        static Moment now() {
            return new Moment(System.nanoTime(), System.currentTimeMillis());
        }

        Moment plusMillis(long millis) {
            return new Moment(nanos + TimeUnit.MILLISECONDS.toNanos(millis), wallMillis + millis);
        }

        boolean isBefore(Moment other) {
            return nanos - other.nanos < 0 && wallMillis < other.wallMillis;
        }
    }

    private static final class Copy {
        final CacheLookup lookup;
        final Moment until;
        final long bytes;
        final CopyAdmission admission;
        volatile boolean isUsed;

        /** Not synchronized: after a lost update, one more hit is counted. */
        int hits;

        Copy(Key key, CacheLookup lookup, Moment until, CopyAdmission admission) {
            this.admission = admission;
            this.lookup = lookup;
            this.until = until;
            bytes = OVERHEAD_BYTES
                    + 2L * key.key().length()
                    + lookup.entry()
                            .map(entry -> entry.value().bytes().length
                                    + entry.value().type().length())
                            .orElse(0);
        }
    }

    final String lease;

    /** The name of the node that has granted the lease. */
    final String node;

    private final long bytesMax;
    private final Map<Key, Copy> copies = new ConcurrentHashMap<>();
    private final Set<Key> evictionOrder = new LinkedHashSet<>();

    /** The latest read in flight for each key, unless it has been invalidated. */
    private final Map<Key, Object> reads = new HashMap<>();

    private long bytes;

    /** The end of the lease; null once the table is closed. */
    private volatile Moment until;

    CopyTable(String lease, String node, Moment until, long bytesMax) {
        this.lease = lease;
        this.node = node;
        this.until = until;
        this.bytesMax = bytesMax;
    }

    /**
     * Returns the copy, whose bytes must not be changed, or null if there is no readable one. The copy is fetched before
     * the lease is checked: if the lease is valid then, the node still waited for this client at the time of the fetch.
     */
    CacheLookup get(Key key) {
        var copy = copies.get(key);
        if (copy == null) {
            return null;
        }
        var now = Moment.now();
        if (!isValid(now) || !now.isBefore(copy.until)) {
            return null;
        }
        if (!copy.isUsed) {
            copy.isUsed = true;
        }
        if (copy.hits < CopyAdmission.HITS_MAX) {
            copy.hits++;
            copy.admission.recordHit(key.key());
        }
        return copy.lookup;
    }

    boolean isValid(Moment now) {
        var end = until;
        return end != null && now.isBefore(end);
    }

    /** Must be called before the read is sent, with an object that identifies the request. */
    synchronized void beginRead(Key key, Object request) {
        reads.put(key, request);
    }

    /** Ends a read whose result is not kept. Has no effect after {@link #keep}. */
    synchronized void endRead(Key key, Object request) {
        reads.remove(key, request);
    }

    /** Ends a read and keeps its result, unless an invalidation has arrived since the read began. */
    synchronized void keep(Key key, Object request, CacheLookup lookup, Moment copyUntil, CopyAdmission admission) {
        var copy = new Copy(key, lookup, copyUntil, admission);
        if (!reads.remove(key, request) || until == null || copy.bytes > bytesMax) {
            return;
        }
        remove(key);
        while (bytes + copy.bytes > bytesMax) {
            evict();
        }
        copies.put(key, copy);
        evictionOrder.add(key);
        bytes += copy.bytes;
    }

    private void evict() {
        for (int chances = evictionOrder.size(); ; chances--) {
            var oldest = evictionOrder.iterator().next();
            var copy = copies.get(oldest);
            if (!copy.isUsed || chances == 0) {
                remove(oldest);
                return;
            }
            copy.isUsed = false;
            evictionOrder.remove(oldest);
            evictionOrder.add(oldest);
        }
    }

    private void remove(Key key) {
        var copy = copies.remove(key);
        if (copy != null) {
            evictionOrder.remove(key);
            bytes -= copy.bytes;
        }
    }

    synchronized void invalidate(Key key) {
        var copy = copies.get(key);
        if (copy != null) {
            copy.admission.recordInvalidation(key.key());
        }
        reads.remove(key);
        remove(key);
    }

    synchronized void invalidateCache(String cache) {
        reads.keySet().removeIf(key -> key.cache().equals(cache));
        copies.keySet().stream().filter(key -> key.cache().equals(cache)).forEach(this::remove);
    }

    synchronized void renew(Moment newUntil) {
        if (until != null) {
            until = newUntil;
        }
    }

    /** Makes all copies unreadable for good, and returns whether the table was open. */
    synchronized boolean close() {
        boolean wasOpen = until != null;
        until = null;
        return wasOpen;
    }
}
