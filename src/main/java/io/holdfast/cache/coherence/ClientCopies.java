package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.ClientRenewal.Refusal;
import io.holdfast.cache.ClientView;
import io.holdfast.cache.protocol.ClientDirectory;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.NoLeaderException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Adds a lock, a clock and waiting to this node's {@link ClientDirectory}. The lock of a {@link LocalCopies} may be held
 * during a call, but is never acquired by one.
 */
final class ClientCopies {

    static final int LEASES_MAX = 1_024;

    private final ReentrantLock lock = new ReentrantLock();
    private final ClientDirectory directory;
    private final LongSupplier nanoTime;
    private final long holdNanos;

    /** The condition of each lease that has been polled. */
    private final Map<String, Condition> polls = new HashMap<>();

    /** Acknowledgements that became due, to be sent once the lock is released. */
    private final List<Runnable> due = new ArrayList<>();

    private boolean isStopping;

    /**
     * @param predecessor how long clients of this node's previous process may still read their copies
     * @param nodeLeaseMillis returns the remaining time of this node's lease for a data group, without locking
     * @param nanoTime not the {@link SuspendAwareClock}: a node may overestimate a client's lease, but never underestimate
     *     it
     */
    ClientCopies(
            CoherenceProperties properties,
            Duration predecessor,
            IntToLongFunction nodeLeaseMillis,
            LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        long leaseMillis = properties.clientLeaseMillis();
        holdNanos = TimeUnit.MILLISECONDS.toNanos(leaseMillis / 3);
        var settings = new ClientDirectory.Settings(
                leaseMillis, LEASES_MAX, properties.clientDirectoryBytes(), now() + predecessor.toMillis());
        directory = new ClientDirectory(settings, new ClientDirectory.Node() {
            @Override
            public long leaseMillis(int group) {
                return nodeLeaseMillis.applyAsLong(group);
            }

            @Override
            public void changed(String lease) {
                var poll = polls.remove(lease);
                if (poll != null) {
                    poll.signalAll();
                }
            }
        });
    }

    private long now() {
        return nanoTime.getAsLong() / 1_000_000;
    }

    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            var acknowledgements = List.copyOf(due);
            due.clear();
            lock.unlock();
            acknowledgements.forEach(Runnable::run);
        }
    }

    private void runLocked(Runnable action) {
        var unused = locked(() -> {
            action.run();
            return true;
        });
    }

    ClientRenewal open(String lease, ClientIdentity client) {
        return locked(() -> {
            if (isStopping) {
                throw new NoLeaderException("this node is stopping");
            }
            return directory.open(lease, client, now());
        });
    }

    ClientRenewal poll(String lease, ClientIdentity client, long confirmed) {
        long arrived = now();
        var refusal = locked(() -> directory.confirm(lease, client, confirmed, now()));
        if (refusal == Refusal.UNKNOWN_SEQUENCE) {
            return ClientRenewal.refused(refusal, 0);
        }
        return locked(() -> {
            if (refusal == null) {
                awaitInvalidation(lease);
            }
            return isStopping ? ClientRenewal.refused(Refusal.GONE, 0) : directory.renew(lease, client, arrived, now());
        });
    }

    private void awaitInvalidation(String lease) {
        try {
            long nanos = holdNanos;
            while (nanos > 0 && !isStopping && directory.isIdle(lease)) {
                nanos = polls.computeIfAbsent(lease, _ -> lock.newCondition()).awaitNanos(nanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    void close(String lease, ClientIdentity client) {
        runLocked(() -> directory.close(lease, client));
    }

    boolean admits(String lease, ClientIdentity client) {
        return locked(() -> !isStopping && directory.admits(lease, client, now()));
    }

    boolean grant(String lease, ClientIdentity client, CacheKey key, int group, List<String> tags) {
        return locked(() -> directory.grant(lease, client, key, group, tags, now()));
    }

    boolean isHeld(CacheKey key) {
        return locked(() -> directory.isHeld(key));
    }

    boolean isHeld(int group) {
        return locked(() -> directory.isHeld(group));
    }

    boolean mayEndNodeLease(int group) {
        return locked(() -> directory.mayEndNodeLease(group, now()));
    }

    /** See {@link ClientDirectory#invalidate(CacheKey, long, Runnable)}. */
    boolean invalidate(MessageToNode.Invalidate order, Runnable acknowledge) {
        return locked(() -> directory.invalidate(order.key(), now(), () -> due.add(acknowledge)));
    }

    boolean invalidate(int group, MessageToNode.InvalidateTags order, Runnable acknowledge) {
        return locked(
                () -> directory.invalidate(group, order.cache(), order.tags(), now(), () -> due.add(acknowledge)));
    }

    void invalidate(int group) {
        runLocked(() -> directory.invalidate(group, now()));
    }

    /** Tells all clients that their leases are gone, so that they close them and use another node. */
    void stop() {
        runLocked(() -> {
            isStopping = true;
            polls.values().forEach(Condition::signalAll);
        });
    }

    void tick() {
        runLocked(() -> directory.tick(now()));
    }

    List<String> holders(CacheKey key) {
        return locked(() -> directory.holders(key));
    }

    List<ClientView> views() {
        return locked(() -> directory.views(now()));
    }

    int leaseCount() {
        return locked(directory::leaseCount);
    }

    int copyCount() {
        return locked(directory::copyCount);
    }

    long penalized() {
        return locked(directory::penalized);
    }
}
