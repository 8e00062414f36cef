package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.coherence.RemoteRead.Outcome;
import io.holdfast.cache.protocol.CacheAgent;
import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.NoLeaderException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The reads that this node has in flight to a home, including refreshes, and the callers that have joined them. */
final class RemoteReads {

    /** How long a caller waits for a refresh or a local change before it asks the home. */
    static final Duration REFRESH_TIMEOUT = Duration.ofMillis(50);

    private static final long REFRESH_MILLIS_MAX = 1_000;

    private final NearCache near;
    private final CacheAgent<CachedValue> agent;
    private final SuspendAwareClock clock;
    private final HomeClient homeClient;
    private final RefreshMeters refreshMeters;
    private final ReentrantLock lock;
    private final Map<CacheKey, RemoteRead> remoteReads = new HashMap<>();
    private long arrivals;

    /** @param lock guards the agent */
    RemoteReads(
            NearCache near,
            CacheAgent<CachedValue> agent,
            SuspendAwareClock clock,
            HomeClient homeClient,
            RefreshMeters refreshMeters,
            ReentrantLock lock) {
        this.near = near;
        this.agent = agent;
        this.clock = clock;
        this.homeClient = homeClient;
        this.refreshMeters = refreshMeters;
        this.lock = lock;
    }

    /**
     * Reads from the home, or joins a read in flight.
     *
     * @param arrival the number from {@link #arrive} when the caller arrived
     */
    LocalCopies.LocalRead fetch(CacheKey key, long arrival, long deadlineNanos) {
        while (true) {
            RemoteRead remoteRead;
            boolean isMine;
            lock.lock();
            try {
                var read = agent.beginRead(key, clock.millis());
                isMine = read != null;
                remoteRead = read == null ? remoteReads.get(key) : new RemoteRead(read, ++arrivals);
                if (isMine) {
                    remoteReads.put(key, remoteRead);
                }
            } finally {
                lock.unlock();
            }
            if (remoteRead == null) {
                throw new IllegalStateException("a read of " + key + " is in flight, but is not registered");
            }
            if (isMine) {
                return send(remoteRead, deadlineNanos);
            }
            var outcome = await(remoteRead, deadlineNanos);
            if (outcome != null && (outcome.isKept() || remoteRead.number() > arrival)) {
                return outcome.seen();
            }
        }
    }

    /**
     * Waits for a read in flight. A refresh completes after the change that invalidated the copy, which usually takes
     * no time. It is not awaited for long, because the change may have to wait for a node that has failed; until then
     * the home returns the old value.
     */
    private @Nullable Outcome await(RemoteRead remoteRead, long deadlineNanos) {
        long left = deadlineNanos - System.nanoTime();
        boolean isRefresh = remoteRead.read().isRefresh();
        try {
            return remoteRead.await(
                    isRefresh
                            ? Math.min(left, homeClient.timeout(REFRESH_TIMEOUT).toNanos())
                            : left);
        } catch (TimeoutException e) {
            if (!isRefresh) {
                throw new NoLeaderException("the entry's home node did not respond in time");
            }
            end(remoteRead);
            return null;
        }
    }

    /** Ends a refresh without result; callers that joined it ask the home. */
    private void end(RemoteRead remoteRead) {
        var read = remoteRead.read();
        lock.lock();
        try {
            agent.abandon(read);
            if (remoteReads.remove(read.key(), remoteRead)) {
                refreshMeters.ended(read.key().cache(), false);
            }
        } finally {
            lock.unlock();
        }
        remoteRead.outcome().complete(null);
    }

    /** Ends refreshes that were not answered in time. */
    void tick() {
        var eldest = clock.millis() - REFRESH_MILLIS_MAX;
        List<RemoteRead> forgotten;
        lock.lock();
        try {
            forgotten = remoteReads.values().stream()
                    .filter(remoteRead ->
                            remoteRead.read().isRefresh() && remoteRead.read().sentMillis() < eldest)
                    .toList();
        } finally {
            lock.unlock();
        }
        forgotten.forEach(this::end);
    }

    /** Returns a number for an arriving caller; requests that are sent later have higher ones. */
    long arrive() {
        lock.lock();
        try {
            return ++arrivals;
        } finally {
            lock.unlock();
        }
    }

    private LocalCopies.LocalRead send(RemoteRead remoteRead, long deadlineNanos) {
        var read = remoteRead.read();
        Outcome outcome = null;
        try {
            var shown = homeClient.ask(read.key(), read.incarnation(), deadlineNanos);
            outcome = complete(read, shown);
            return outcome.seen();
        } finally {
            lock.lock();
            try {
                agent.abandon(read);
                remoteReads.remove(read.key(), remoteRead);
            } finally {
                lock.unlock();
            }
            remoteRead.outcome().complete(outcome);
        }
    }

    private Outcome complete(CacheAgent.Read read, CoherenceMessage.ReadReply shown) {
        lock.lock();
        try {
            return keep(read, shown);
        } finally {
            lock.unlock();
        }
    }

    private Outcome keep(CacheAgent.Read read, CoherenceMessage.ReadReply shown) {
        var cachedValue = new CachedValue(shown.lookup(), read.sentMillis());
        return Outcome.of(cachedValue, agent.filled(read, cachedValue.under(shown), clock.millis()));
    }

    /**
     * Handles a refresh response. The caller must hold the lock, and must complete the read after releasing the lock.
     */
    void take(CoherenceMessage.Offer offer, Map<RemoteRead, @Nullable Outcome> answered) {
        var read = agent.reading(offer.key(), offer.refreshRequest());
        var remoteRead = read == null ? null : remoteReads.remove(offer.key());
        if (read == null || remoteRead == null) {
            return;
        }
        var shown = offer.shown();
        var outcome = shown == null ? null : keep(read, shown);
        var cachedCopy = outcome == null || !outcome.isKept() ? null : near.get(offer.key());
        if (cachedCopy != null && remoteRead.isAwaited()) {
            cachedCopy.use();
        }
        agent.abandon(read);
        refreshMeters.ended(offer.key().cache(), outcome != null && outcome.isKept());
        answered.put(remoteRead, outcome);
    }

    /**
     * Drops a copy; the caller holds the lock. If the copy had been read, a refresh starts, which later readers join.
     */
    MessageToHome.Invalidated invalidate(MessageToNode.Invalidate order) {
        var done = agent.invalidate(order, clock.millis());
        var refreshRequest = done.refreshRequest();
        var read = refreshRequest == null ? null : agent.reading(order.key(), refreshRequest.id());
        if (read != null) {
            remoteReads.put(order.key(), new RemoteRead(read, ++arrivals));
        }
        return done;
    }
}
