package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.TransitionCause;
import io.holdfast.cache.protocol.MessageToHome.Evicted;
import io.holdfast.cache.protocol.MessageToHome.Invalidated;
import io.holdfast.cache.protocol.MessageToHome.RefreshRequest;
import io.holdfast.cache.protocol.MessageToHome.TagsInvalidated;
import io.holdfast.cache.protocol.MessageToHome.Use;
import io.holdfast.cache.protocol.MessageToNode.Downgrade;
import io.holdfast.cache.protocol.MessageToNode.Invalidate;
import io.holdfast.cache.protocol.MessageToNode.InvalidateTags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The node's side of the coherence protocol, for the entries of one data group. It decides which copies the node may
 * keep and read.
 *
 * <p>Not thread-safe: callers serialise all calls. Only the contents of {@link CopyStore}, {@link #leaseUntilMillis}
 * and {@link #isReadable} may be used by any thread.
 *
 * <p>An entry is invalid, shared, exclusive or modified here. In addition, a read of it may be in flight (IS_D),
 * possibly invalidated meanwhile (IS_DI), and so may writes (IM_P, IM_PI). The result of an invalidated request is
 * returned to its callers, but not kept.
 *
 * <p>Times are milliseconds of a monotonic clock that the caller provides.
 *
 * @param <V> the kind of value that is cached
 */
public final class CacheAgent<V> {

    /** Maximum number of refreshes in flight, for which no caller waits. */
    private static final int REFRESHES_MAX = 10_000;

    /**
     * A read in flight.
     *
     * @param id unique among the reads of this node
     * @param incarnation the incarnation of the lease under which it was started; 0 if there was none
     * @param isRefresh whether it is a refresh: not started by a caller, but requested with the acknowledgement that a
     *     copy was dropped
     */
    public record Read(CacheKey key, long id, long incarnation, long sentMillis, boolean isRefresh) {}

    /**
     * A write in flight.
     *
     * @param incarnation the incarnation of the lease under which it was started; 0 if there was none
     * @param dropped the copies that were dropped here for it
     */
    public record Write(
            List<CacheKey> keys, long id, long incarnation, long sentMillis, List<InvalidationScope.Dropped> dropped) {

        public Write {
            keys = List.copyOf(keys);
            dropped = List.copyOf(dropped);
        }
    }

    /**
     * The answer of a home to a read or write.
     *
     * @param grant null if the node must not keep the value
     * @param dirty whether the value is newer than what the backing store has
     * @param livesMillis how long the value may be read, counted from when it was requested; {@link Long#MAX_VALUE} if
     *     it never expires
     */
    public record Answer<V>(@Nullable CopyGrant grant, V value, boolean dirty, long livesMillis) {}

    /** An immutable pair, so that a copy is never checked against parts of two leases. */
    private record Lease(long incarnation, long untilMillis) {
        static final Lease NONE = new Lease(0, Long.MIN_VALUE);
    }

    /** The requests in flight for one entry. */
    static final class Pending {
        @Nullable
        Read read;

        boolean readIsInvalidated;
        final List<PendingWrite> writes = new ArrayList<>(1);

        /** Whether a downgrade has arrived, which may have overtaken the grant of one of the requests. */
        boolean isDowngraded;

        void invalidate() {
            readIsInvalidated = true;
            invalidateWrites();
        }

        void invalidateWrites() {
            writes.forEach(write -> write.isInvalidated = true);
        }

        boolean isEmpty() {
            return read == null && writes.isEmpty();
        }
    }

    static final class PendingWrite {
        final long id;
        boolean isInvalidated;

        PendingWrite(long id) {
            this.id = id;
        }
    }

    private final CopyStore<V> copyStore;
    private final Map<CacheKey, Pending> pending = new TreeMap<>();
    private CopyObserver observer = CopyObserver.NONE;
    private long lastId;
    private int refreshes;
    private long latestTerm;
    private volatile Lease lease = Lease.NONE;

    /** @param lastId higher than the ids of all requests that the node made before its last restart */
    public CacheAgent(CopyStore<V> copyStore, long lastId) {
        this.copyStore = copyStore;
        this.lastId = lastId;
    }

    public void reportTo(CopyObserver newObserver) {
        observer = newObserver;
    }

    /** The incarnation of the current lease; 0 if there is none. */
    public long incarnation() {
        return lease.incarnation();
    }

    /** The time at which the lease expires and copies become unreadable. */
    public long leaseUntilMillis() {
        return lease.untilMillis();
    }

    /** The number of entries with requests in flight. */
    int inFlight() {
        return pending.size();
    }

    /**
     * Whether the copy may be read. Callers must fetch the copy first and read the clock second: if the lease is still
     * valid at that time, it had not been given up when the copy was fetched, and so no newer value existed then.
     */
    public boolean isReadable(CachedCopy<V> cachedCopy, long nowMillis) {
        var now = lease;
        return cachedCopy.grant().incarnation() == now.incarnation()
                && nowMillis < now.untilMillis()
                && nowMillis < cachedCopy.untilMillis();
    }

    /** A new lease was granted. Copies kept under an earlier one are dropped. */
    public void opened(long newIncarnation, long untilMillis) {
        lost();
        lease = new Lease(newIncarnation, untilMillis);
    }

    /** The lease was renewed. */
    public void renewed(long ofIncarnation, long untilMillis) {
        if (ofIncarnation == lease.incarnation()) {
            lease = new Lease(ofIncarnation, Math.max(lease.untilMillis(), untilMillis));
            observer.changed(TransitionCause.LEASE_RENEWED);
        }
    }

    /** The lease has ended. Drops all copies that were kept under it. */
    public void lost() {
        stopped();
        copyStore.clear();
    }

    /** Ends the lease. Its copies become unreadable but stay in memory, because removing them takes linear time. */
    public void stopped() {
        lease = Lease.NONE;
        observer.changed(TransitionCause.LEASE_ENDED);
    }

    /** Starts a read; returns null if a read of this entry is already in flight, which the caller may join. */
    public @Nullable Read beginRead(CacheKey key, long nowMillis) {
        var under = pending(key);
        return under.read == null ? begin(under, key, nowMillis, false) : null;
    }

    private Read begin(Pending under, CacheKey key, long nowMillis, boolean isRefresh) {
        var read = new Read(key, ++lastId, incarnation(), nowMillis, isRefresh);
        under.read = read;
        under.readIsInvalidated = false;
        refreshes += isRefresh ? 1 : 0;
        return read;
    }

    /** The read in flight with this id; null if it has ended. */
    public @Nullable Read reading(CacheKey key, long id) {
        var under = pending.get(key);
        return under != null && under.read != null && under.read.id() == id ? under.read : null;
    }

    /**
     * A read was answered.
     *
     * @return the copy that is kept now. Null if none is: then callers that joined the read must not be given its
     *     result
     */
    public @Nullable CachedCopy<V> filled(Read read, Answer<V> answer, long nowMillis) {
        var under = pending.get(read.key());
        if (under == null || under.read == null || under.read.id() != read.id()) {
            return null;
        }
        boolean isInvalidated = under.readIsInvalidated;
        abandon(read);
        var kept = isInvalidated ? null : keep(read.key(), answer, under.isDowngraded, read.sentMillis(), nowMillis);
        observer.changed(read.key(), read.isRefresh() ? TransitionCause.REFRESH : TransitionCause.READ);
        return kept;
    }

    /** Ends a read whose answer is no longer awaited; a late answer is not kept. */
    public void abandon(Read read) {
        var under = pending.get(read.key());
        if (under != null && under.read != null && under.read.id() == read.id()) {
            refreshes -= under.read.isRefresh() ? 1 : 0;
            under.read = null;
            under.readIsInvalidated = false;
            removeIfEmpty(read.key(), under);
        }
    }

    /** Starts a write. The local copies are dropped at once, and reads in flight will not be kept. */
    public Write beginWrite(List<CacheKey> keys, long nowMillis) {
        long id = ++lastId;
        var dropped = new ArrayList<InvalidationScope.Dropped>();
        for (var key : keys) {
            var under = pending(key);
            under.invalidate();
            under.writes.add(new PendingWrite(id));
            var cachedCopy = copyStore.remove(key);
            observer.changed(key, TransitionCause.WRITE_STARTED);
            if (cachedCopy != null) {
                dropped.add(new InvalidationScope.Dropped(
                        key, cachedCopy.grant().term(), cachedCopy.grant().number()));
            }
        }
        return new Write(keys, id, incarnation(), nowMillis, dropped);
    }

    /** A write was applied. Returns the copy that is kept of the new value, if any. */
    public @Nullable CachedCopy<V> written(Write write, CacheKey key, Answer<V> answer, long nowMillis) {
        var under = pending.get(key);
        var mine = under == null ? null : find(under, write.id());
        if (under == null || mine == null) {
            return null;
        }
        under.writes.remove(mine);
        removeIfEmpty(key, under);
        var kept = mine.isInvalidated ? null : keep(key, answer, under.isDowngraded, write.sentMillis(), nowMillis);
        observer.changed(key, TransitionCause.WRITE_COMMITTED);
        return kept;
    }

    /** Abandons a write; its result will not be cached. */
    public void ended(Write write) {
        for (var key : write.keys()) {
            var under = pending.get(key);
            if (under != null) {
                under.writes.removeIf(other -> other.id == write.id());
                removeIfEmpty(key, under);
            }
        }
    }

    private static @Nullable PendingWrite find(Pending under, long id) {
        for (var write : under.writes) {
            if (write.id == id) {
                return write;
            }
        }
        return null;
    }

    private @Nullable CachedCopy<V> keep(
            CacheKey key, Answer<V> answer, boolean isDowngraded, long sentMillis, long nowMillis) {
        var grant = answer.grant();
        long until = answer.livesMillis() == Long.MAX_VALUE ? Long.MAX_VALUE : sentMillis + answer.livesMillis();
        // A copy that has expired in transit would look current to callers that joined the read.
        boolean mayKeep = grant != null
                && nowMillis < until
                && nowMillis < leaseUntilMillis()
                && grant.incarnation() == incarnation()
                && grant.term() >= latestTerm;
        if (grant == null || !mayKeep) {
            return null;
        }
        noteTerm(grant.term());
        var state = isDowngraded ? CopyState.SHARED : CopyState.of(grant, answer.dirty());
        var cachedCopy = new CachedCopy<>(answer.value(), grant, state, until);
        copyStore.put(key, cachedCopy);
        return cachedCopy;
    }

    /**
     * Applies an invalidation. If the copy had been read, a refresh starts: a read that the home serves after the
     * change.
     */
    public Invalidated invalidate(Invalidate order, long nowMillis) {
        noteTerm(order.term());
        var cachedCopy = copyStore.remove(order.key());
        observer.changed(order.key(), TransitionCause.INVALIDATION);
        var under = pending.get(order.key());
        if (under != null) {
            under.invalidate();
        }
        var use = cachedCopy == null ? Use.NONE : cachedCopy.hasPaidOff() ? Use.USED : Use.UNUSED;
        return new Invalidated(
                order.key(),
                order.term(),
                order.round(),
                use,
                cachedCopy != null && cachedCopy.isUsed() ? refresh(order.key(), nowMillis) : null);
    }

    private @Nullable RefreshRequest refresh(CacheKey key, long nowMillis) {
        if (refreshes >= REFRESHES_MAX || nowMillis >= leaseUntilMillis()) {
            return null;
        }
        var under = pending(key);
        if (under.read != null) {
            return null;
        }
        var read = begin(under, key, nowMillis, true);
        return new RefreshRequest(read.id(), read.incarnation());
    }

    /**
     * Applies an invalidation by tag. Requests in flight for the cache are invalidated too, because the tags of their
     * results are not known yet.
     */
    public TagsInvalidated invalidate(InvalidateTags order) {
        noteTerm(order.term());
        copyStore.removeTagged(order.cache(), order.tags());
        observer.changed(TransitionCause.PURGE);
        pending.forEach((key, under) -> {
            if (isOf(key, order.cache())) {
                under.invalidate();
            }
        });
        return new TagsInvalidated(order.term(), order.round());
    }

    private static boolean isOf(CacheKey key, CacheName cache) {
        return key.cache().equals(cache);
    }

    /** Another node has a copy of the entry too: the local copy becomes shared, as does one in flight. */
    public void downgrade(Downgrade order) {
        noteTerm(order.term());
        var cachedCopy = copyStore.get(order.key());
        if (cachedCopy != null
                && cachedCopy.grant().term() == order.term()
                && cachedCopy.grant().number() <= order.grant()) {
            cachedCopy.become(CopyState.SHARED);
            observer.changed(order.key(), TransitionCause.DOWNGRADE);
        }
        var under = pending.get(order.key());
        if (under != null) {
            under.isDowngraded = true;
        }
    }

    /** Marks the copy as clean after its value was written to the backing store. */
    public void cleaned(CacheKey key) {
        var cachedCopy = copyStore.get(key);
        if (cachedCopy != null && cachedCopy.state() == CopyState.MODIFIED) {
            cachedCopy.become(CopyState.EXCLUSIVE);
            observer.changed(key, TransitionCause.WRITE_BACK);
        }
    }

    /**
     * A copy was evicted for lack of space; the results of requests in flight for its entry will not be kept either.
     */
    public Evicted evicted(CacheKey key, CachedCopy<V> cachedCopy) {
        observer.changed(key, TransitionCause.EVICTION);
        var under = pending.get(key);
        if (under != null) {
            under.invalidate();
        }
        return new Evicted(key, cachedCopy.grant().term(), cachedCopy.grant().number());
    }

    /** A new home does not know which copies are exclusive and cannot downgrade them, so all become shared. */
    private void noteTerm(long term) {
        if (term > latestTerm) {
            latestTerm = term;
            copyStore.all().forEach(cachedCopy -> cachedCopy.become(CopyState.SHARED));
            observer.changed(TransitionCause.NEW_HOME);
        }
    }

    private Pending pending(CacheKey key) {
        return pending.computeIfAbsent(key, _ -> new Pending());
    }

    private void removeIfEmpty(CacheKey key, Pending under) {
        if (under.isEmpty()) {
            pending.remove(key);
        }
    }

    /** The state of the entry on this node. */
    public NodeCopyView view(CacheKey key) {
        var cachedCopy = copyStore.get(key);
        var state = cachedCopy == null ? CopyState.INVALID : cachedCopy.state();
        var under = pending.get(key);
        if (under == null) {
            return new NodeCopyView(state, false, false, false);
        }
        boolean writes = !under.writes.isEmpty();
        boolean isSpoiled = writes ? under.writes.getLast().isInvalidated : under.readIsInvalidated;
        return new NodeCopyView(state, under.read != null, writes, isSpoiled);
    }

    /** The requests in flight for the entry; null if there are none. */
    @Nullable
    Pending inFlight(CacheKey key) {
        return pending.get(key);
    }
}
