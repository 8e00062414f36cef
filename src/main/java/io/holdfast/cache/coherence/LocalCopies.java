package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.CopyUse;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.coherence.RemoteRead.Outcome;
import io.holdfast.cache.protocol.CacheAgent;
import io.holdfast.cache.protocol.CachedCopy;
import io.holdfast.cache.protocol.CopyState;
import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The copies that this node keeps of one data group's entries. Reading a copy takes no lock. Everything that changes
 * copies or requests in flight holds this group's lock, but never while it waits for a home.
 */
final class LocalCopies {

    /** The result of a read, and the state of the local copy afterwards. */
    record LocalRead(CachedValue held, CopyState state) {}

    /**
     * The clients of this node.
     *
     * @param group the number of the data group in their directory
     */
    record Clients(ClientCopies copies, int group) {}

    private static final long LEASE_CHECK_NANOS = 5_000_000;

    private final DataGroup group;
    private final ClientCopies clients;
    private final int groupNumber;
    private final Runnable onRead;
    private final Consumer<MessageToHome> toHome;
    private final NearCache near;
    private final CacheAgent<CachedValue> agent;
    private final SuspendAwareClock clock;
    private final HomeClient homeClient;
    private final ReentrantLock lock = new ReentrantLock();
    private final RemoteReads remoteReads;
    private final LocalWrites changes;
    private final TransitionRecorder recorder;
    private boolean closed;
    private volatile long lastReadMillis = Long.MIN_VALUE;

    /**
     * @param onRead is run about once a second while entries are read
     * @param toHome receives eviction hints, and acknowledgements that had to wait for clients
     */
    LocalCopies(
            DataGroup group,
            long bytesMax,
            SuspendAwareClock clock,
            HomeClient homeClient,
            RefreshMeters refreshMeters,
            Executor threads,
            Clients clients,
            Runnable onRead,
            Consumer<MessageToHome> toHome) {
        this.group = group;
        this.clients = clients.copies();
        this.groupNumber = clients.group();
        this.onRead = onRead;
        this.toHome = toHome;
        this.clock = clock;
        this.homeClient = homeClient;
        this.near = new NearCache(bytesMax, threads, this::evicted);
        // A home may answer a refresh request after this node was restarted; that answer must not match a new read.
        this.agent = new CacheAgent<>(near, clock.wallMillis() << 10);
        this.remoteReads = new RemoteReads(near, agent, clock, homeClient, refreshMeters, lock);
        this.changes = new LocalWrites(group, agent, clock, homeClient, this.clients, lock);
        this.recorder = new TransitionRecorder(near, clock, agent);
        agent.reportTo(recorder);
    }

    /** The home is not told while a client has the entry: it must continue to send invalidations to this node. */
    private void evicted(CacheKey key, CachedCopy<CachedValue> cachedCopy) {
        MessageToHome.Evicted hint;
        lock.lock();
        try {
            hint = agent.evicted(key, cachedCopy);
            if (clients.isHeld(key)) {
                return;
            }
        } finally {
            lock.unlock();
        }
        toHome.accept(hint);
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

    /**
     * Registers a client as a holder of an entry of which this node has a readable copy.
     *
     * @return how long the client's copy may be read; 0 if the client must not keep one
     */
    long grant(String lease, ClientIdentity client, CacheKey key) {
        lock.lock();
        try {
            var cachedCopy = readable(key);
            if (cachedCopy == null
                    || !clients.grant(
                            lease,
                            client,
                            key,
                            groupNumber,
                            cachedCopy.value().lookup().tags())) {
                return 0;
            }
            long until = cachedCopy.untilMillis();
            return until == Long.MAX_VALUE ? until : Math.max(0, CoherenceProperties.shortened(until - clock.millis()));
        } finally {
            lock.unlock();
        }
    }

    /** Reports those of the entries that were read here since their last report, or that a client holds. */
    List<CopyUse> takeUses(CacheName cache, List<String> keys) {
        return keys.stream()
                .map(key -> new CacheKey(cache, key))
                .map(key -> new CopyUse(key.key(), near.takeHits(key), clients.isHeld(key)))
                .filter(use -> use.hits() > 0 || use.heldByClient())
                .toList();
    }

    /** Whether no client relies on this node's last lease, so that it may be replaced or released. */
    boolean mayEndLease() {
        return clients.mayEndNodeLease(groupNumber);
    }

    /** The copy of the entry even if it may not be read: it may be outdated. */
    @Nullable
    CachedCopy<CachedValue> suspect(CacheKey key) {
        return near.get(key);
    }

    private void noteRead(long now) {
        if (now - lastReadMillis > 1_000 || lastReadMillis == Long.MIN_VALUE) {
            lastReadMillis = now;
            onRead.run();
        }
    }

    /** Requests a lease as a read does, and waits until this node has one or the time is over. */
    void awaitLease(Duration timeout) {
        noteRead(clock.millis());
        long end = System.nanoTime() + timeout.toNanos();
        while (leaseMillis() <= 0
                && System.nanoTime() < end
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(LEASE_CHECK_NANOS);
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

    /** Ends refreshes that were not answered in time, and keeps the lease in use while clients have copies. */
    void tick() {
        remoteReads.tick();
        if (clients.isHeld(groupNumber)) {
            noteRead(clock.millis());
        }
    }

    /** Reads the entry from its home regardless of local copies, and leaves those as they are. */
    LocalRead fetchFromHome(CacheKey key, long deadlineNanos) {
        long asked = clock.millis();
        var shown = homeClient.ask(key, 0, deadlineNanos);
        return new LocalRead(new CachedValue(shown.lookup(), asked), CopyState.INVALID);
    }

    /**
     * Applies a batch of invalidations, downgrades and refreshes from a home. Invalidations of copies that clients hold
     * are acknowledged later, so that they do not delay the others.
     */
    CoherenceMessage.Done applyBatch(CoherenceMessage.HomeBatch orders) {
        var lines = new ArrayList<MessageToHome.Invalidated>(orders.lines().size());
        var tags = new ArrayList<MessageToHome.TagsInvalidated>(orders.tags().size());
        var answered = new LinkedHashMap<RemoteRead, @Nullable Outcome>();
        lock.lock();
        try {
            orders.offers().forEach(offer -> remoteReads.take(offer, answered));
            for (var order : orders.lines()) {
                var done = remoteReads.invalidate(order);
                if (clients.invalidate(order, () -> toHome.accept(done))) {
                    lines.add(done);
                }
            }
            orders.downgrades().forEach(agent::downgrade);
            for (var order : orders.tags()) {
                var done = agent.invalidate(order);
                if (clients.invalidate(groupNumber, order, () -> toHome.accept(done))) {
                    tags.add(done);
                }
            }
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
            clients.invalidate(groupNumber);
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
            clients.invalidate(groupNumber);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Inspects the entry. That is no hit, but it keeps the lease of a readable copy in use.
     *
     * @param home what this node knows as the home of the entry
     * @param records whether to record the entry's transitions, and to return them
     */
    CoherenceMessage.EntryStatus seen(CacheKey key, CoherenceInspector.@Nullable AtHome home, boolean records) {
        lock.lock();
        try {
            long now = clock.millis();
            var cachedCopy = near.peek(key);
            boolean isReadable = cachedCopy != null && agent.isReadable(cachedCopy, now);
            if (isReadable) {
                noteRead(now);
            }
            long version = cachedCopy == null ? 0 : cachedCopy.value().lookup().version();
            return new CoherenceMessage.EntryStatus(
                    agent.view(key).state(),
                    version,
                    isReadable,
                    leaseMillis(),
                    home,
                    clients.holders(key),
                    records ? recorder.inspect(key) : null);
        } finally {
            lock.unlock();
        }
    }

    /** The remaining time of the lease; zero or negative if there is none. Takes no lock. */
    long leaseMillis() {
        long until = agent.leaseUntilMillis();
        return until == Long.MIN_VALUE ? 0 : until - clock.millis();
    }

    /** The number of copies of the group's entries, and the remaining time of the lease. */
    CoherenceInspector.CopyCounts copyCounts() {
        var lines = lines();
        return new CoherenceInspector.CopyCounts(
                group.name(),
                leaseMillis(),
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
