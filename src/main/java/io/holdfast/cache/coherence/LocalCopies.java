package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.coherence.RemoteRead.Outcome;
import io.holdfast.cache.protocol.CacheAgent;
import io.holdfast.cache.protocol.CachedCopy;
import io.holdfast.cache.protocol.CopyState;
import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The copies that this node keeps of one data group's entries. Reading a copy takes no lock. Everything that changes
 * copies or requests in flight holds this group's lock, but never while it waits for a home.
 */
final class LocalCopies {

    /** The result of a read, and the state of the local copy afterwards. */
    record LocalRead(CachedValue held, CopyState state) {}

    private final DataGroup group;
    private final NearCache near;
    private final CacheAgent<CachedValue> agent;
    private final SuspendAwareClock clock;
    private final HomeClient homeClient;
    private final ReentrantLock lock = new ReentrantLock();
    private final RemoteReads remoteReads;
    private final LocalWrites changes;
    private boolean closed;
    private volatile long lastReadMillis = Long.MIN_VALUE;

    /** @param evicted receives copies that were evicted for lack of space */
    LocalCopies(
            DataGroup group,
            long bytesMax,
            SuspendAwareClock clock,
            HomeClient homeClient,
            RefreshMeters refreshMeters,
            Executor threads,
            java.util.function.Consumer<MessageToHome.Evicted> evicted) {
        this.group = group;
        this.clock = clock;
        this.homeClient = homeClient;
        this.near = new NearCache(bytesMax, threads, (key, cachedCopy) -> evicted.accept(lost(key, cachedCopy)));
        // A home may answer a refresh request after this node was restarted; that answer must not match a new read.
        this.agent = new CacheAgent<>(near, System.currentTimeMillis() << 10);
        this.remoteReads = new RemoteReads(near, agent, clock, homeClient, refreshMeters, lock);
        this.changes = new LocalWrites(group, agent, clock, homeClient, lock);
    }

    private MessageToHome.Evicted lost(CacheKey key, CachedCopy<CachedValue> cachedCopy) {
        lock.lock();
        try {
            return agent.evicted(key, cachedCopy);
        } finally {
            lock.unlock();
        }
    }

    DataGroup group() {
        return group;
    }

    /**
     * The copy of the entry if it may be read. The copy is fetched first and the clock read second; see {@link
     * CacheAgent#isReadable}.
     */
    @Nullable
    CachedCopy<CachedValue> readable(CacheKey key) {
        var cachedCopy = near.get(key);
        if (cachedCopy == null) {
            return null;
        }
        long now = clock.millis();
        if (!agent.isReadable(cachedCopy, now)) {
            return null;
        }
        cachedCopy.use();
        noteRead(now);
        return cachedCopy;
    }

    /** The copy of the entry even if it may not be read: it may be outdated. */
    @Nullable
    CachedCopy<CachedValue> suspect(CacheKey key) {
        return near.get(key);
    }

    private void noteRead(long now) {
        if (now - lastReadMillis > 1_000 || lastReadMillis == Long.MIN_VALUE) {
            lastReadMillis = now;
        }
    }

    /** When an entry of this group was last read on this node. */
    long lastReadMillis() {
        return lastReadMillis;
    }

    /** Reads the entry from its home, or joins a read or a local change in flight. */
    LocalRead fetch(CacheKey key, long deadlineNanos) {
        noteRead(clock.millis());
        long arrival = remoteReads.arrive();
        var own = changes.await(key, deadlineNanos);
        return own != null ? own : remoteReads.fetch(key, arrival, deadlineNanos);
    }

    /** Changes an entry; see {@link LocalWrites#change}. */
    DataGroupReply change(CacheKey key, Request request) {
        return changes.change(key, request);
    }

    /** Ends refreshes that were not answered in time. */
    void tick() {
        remoteReads.tick();
    }

    /** Reads the entry from its home regardless of local copies, and leaves those as they are. */
    LocalRead fetchFromHome(CacheKey key, long deadlineNanos) {
        long asked = clock.millis();
        var shown = homeClient.ask(key, 0, deadlineNanos);
        return new LocalRead(new CachedValue(shown.lookup(), asked), CopyState.INVALID);
    }

    /** Applies a batch of invalidations, downgrades and refreshes from a home. */
    CoherenceMessage.Done applyBatch(CoherenceMessage.HomeBatch orders) {
        var lines = new ArrayList<MessageToHome.Invalidated>(orders.lines().size());
        var tags = new ArrayList<MessageToHome.TagsInvalidated>(orders.tags().size());
        var answered = new LinkedHashMap<RemoteRead, @Nullable Outcome>();
        lock.lock();
        try {
            orders.offers().forEach(offer -> remoteReads.take(offer, answered));
            orders.lines().forEach(order -> lines.add(remoteReads.invalidate(order)));
            orders.downgrades().forEach(agent::downgrade);
            orders.tags().forEach(order -> tags.add(agent.invalidate(order)));
        } finally {
            lock.unlock();
        }
        answered.forEach((remoteRead, outcome) -> remoteRead.outcome().complete(outcome));
        return new CoherenceMessage.Done(lines, tags);
    }

    /** Entries were written to the backing store: their copies are no longer modified. */
    void cleaned(CacheEvent.Cleaned event) {
        lock.lock();
        try {
            for (var entry : event.entries()) {
                var key = new CacheKey(event.cache(), entry.key());
                var cachedCopy = near.get(key);
                if (cachedCopy != null && cachedCopy.value().lookup().version() == entry.version()) {
                    agent.cleaned(key);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** A lease was granted. Returns false if this node does not keep copies any more, after {@link #close}. */
    boolean opened(long incarnation, long untilMillis) {
        lock.lock();
        try {
            if (!closed) {
                agent.opened(incarnation, untilMillis);
            }
            return !closed;
        } finally {
            lock.unlock();
        }
    }

    /** Stops reading and keeping copies. Returns the incarnation of the lease; 0 if there was none. */
    long close() {
        lock.lock();
        try {
            closed = true;
            long incarnation = agent.incarnation();
            agent.stopped();
            return incarnation;
        } finally {
            lock.unlock();
        }
    }

    void renewed(long incarnation, long untilMillis) {
        lock.lock();
        try {
            agent.renewed(incarnation, untilMillis);
        } finally {
            lock.unlock();
        }
    }

    void lost() {
        lock.lock();
        try {
            agent.lost();
        } finally {
            lock.unlock();
        }
    }

    /** @param home what this node knows as the home of the entry */
    CoherenceMessage.EntryStatus seen(CacheKey key, CoherenceInspector.@Nullable AtHome home) {
        lock.lock();
        try {
            long now = clock.millis();
            var cachedCopy = near.get(key);
            boolean isReadable = cachedCopy != null && agent.isReadable(cachedCopy, now);
            long version = cachedCopy == null ? 0 : cachedCopy.value().lookup().version();
            return new CoherenceMessage.EntryStatus(
                    agent.view(key).state(), version, isReadable, leaseMillis(now), home);
        } finally {
            lock.unlock();
        }
    }

    private long leaseMillis(long now) {
        return agent.incarnation() == 0 ? 0 : agent.leaseUntilMillis() - now;
    }

    /** The number of copies of the group's entries, and the remaining time of the lease. */
    CoherenceInspector.CopyCounts copyCounts() {
        var lines = lines();
        return new CoherenceInspector.CopyCounts(
                group.name(),
                leaseMillis(clock.millis()),
                lines.getOrDefault(CopyState.SHARED, 0),
                lines.getOrDefault(CopyState.EXCLUSIVE, 0),
                lines.getOrDefault(CopyState.MODIFIED, 0));
    }

    long incarnation() {
        return agent.incarnation();
    }

    long leaseUntilMillis() {
        return agent.leaseUntilMillis();
    }

    boolean hasCopies() {
        return !near.isEmpty();
    }

    long bytes() {
        return near.bytes();
    }

    /** The number of copies by state. */
    Map<CopyState, Integer> lines() {
        var lines = new java.util.EnumMap<CopyState, Integer>(CopyState.class);
        for (var cachedCopy : near.all()) {
            lines.merge(cachedCopy.state(), 1, Integer::sum);
        }
        return lines;
    }

    /** The number of copies of one cache's entries by state. */
    Map<CopyState, Long> lines(CacheName cache) {
        var lines = new java.util.EnumMap<CopyState, Long>(CopyState.class);
        near.each(cache, cachedCopy -> lines.merge(cachedCopy.state(), 1L, Long::sum));
        return lines;
    }
}
