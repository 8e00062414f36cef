package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.coherence.RemoteRead.Outcome;
import io.holdfast.cache.protocol.CacheAgent;
import io.holdfast.cache.protocol.CopyState;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Changes of single entries that this node requests, and the copies that it keeps of the new values. */
final class LocalWrites {

    private final DataGroup group;
    private final CacheAgent<CachedValue> agent;
    private final SuspendAwareClock clock;
    private final HomeClient homeClient;
    private final ClientCopies clients;
    private final ReentrantLock lock;
    /**
     * Changes in flight of entries that no other node has a copy of. A change whose result is kept is removed in the
     * same critical section: the copy may be invalidated right after, and must not be returned to later readers.
     */
    private final Map<CacheKey, CompletableFuture<@Nullable Outcome>> changes = new HashMap<>();

    /** @param lock guards the agent */
    LocalWrites(
            DataGroup group,
            CacheAgent<CachedValue> agent,
            SuspendAwareClock clock,
            HomeClient homeClient,
            ClientCopies clients,
            ReentrantLock lock) {
        this.group = group;
        this.agent = agent;
        this.clock = clock;
        this.homeClient = homeClient;
        this.clients = clients;
        this.lock = lock;
    }

    /**
     * Waits for a change of the entry that is in flight on this node, and returns its result. The wait is short,
     * because most changes complete at once.
     */
    LocalCopies.@Nullable LocalRead await(CacheKey key, long deadlineNanos) {
        CompletableFuture<@Nullable Outcome> change;
        lock.lock();
        try {
            change = changes.get(key);
        } finally {
            lock.unlock();
        }
        if (change == null) {
            return null;
        }
        try {
            var outcome = RemoteRead.await(
                    change,
                    Math.min(
                            deadlineNanos - System.nanoTime(),
                            homeClient.timeout(RemoteReads.REFRESH_TIMEOUT).toNanos()));
            return outcome == null || !outcome.isKept() ? null : outcome.seen();
        } catch (TimeoutException e) {
            return null;
        }
    }

    /**
     * Changes an entry. If no other node is known to have a copy, the local copy is dropped first, so that the home
     * need not invalidate it, and the new value is kept if the home permits it. A node without a lease keeps nothing. A
     * shared copy stays readable until it is invalidated together with those of other nodes, and is refreshed as they
     * are.
     */
    DataGroupReply change(CacheKey key, Request request) {
        var landing = new CompletableFuture<@Nullable Outcome>();
        var write = beginAlone(key, landing);
        if (write == null) {
            return group.submit(request);
        }
        Outcome outcome = null;
        try {
            var changed = homeClient.change(request, write.incarnation(), write.dropped());
            if (changed.shown() != null) {
                outcome = complete(write, key, changed.shown(), landing);
            }
            return changed.reply();
        } finally {
            lock.lock();
            try {
                agent.ended(write);
                changes.remove(key, landing);
            } finally {
                lock.unlock();
            }
            landing.complete(outcome);
        }
    }

    /**
     * Starts an exclusive write; null if other nodes or this node's clients are known to have the entry, or a request
     * for it is in flight here. A copy whose downgrade is still in flight does no harm: the home invalidates the other
     * copies according to its directory.
     */
    private CacheAgent.@Nullable Write beginAlone(CacheKey key, CompletableFuture<@Nullable Outcome> landing) {
        lock.lock();
        try {
            var view = agent.view(key);
            if (agent.incarnation() == 0
                    || view.copyState() == CopyState.SHARED
                    || view.reads()
                    || view.writes()
                    || clients.isHeld(key)) {
                return null;
            }
            changes.put(key, landing);
            return agent.beginWrite(List.of(key), clock.millis());
        } finally {
            lock.unlock();
        }
    }

    private Outcome complete(
            CacheAgent.Write write, CacheKey key, CoherenceMessage.ReadReply shown, CompletableFuture<?> awaited) {
        var cachedValue = new CachedValue(shown.lookup(), write.sentMillis());
        lock.lock();
        try {
            var cachedCopy = agent.written(write, key, cachedValue.under(shown), clock.millis());
            changes.remove(key, awaited);
            if (cachedCopy != null && awaited.getNumberOfDependents() > 0) {
                cachedCopy.use();
            }
            return Outcome.of(cachedValue, cachedCopy);
        } finally {
            lock.unlock();
        }
    }
}
