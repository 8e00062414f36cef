package io.holdfast.queue.service;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.Timeouts;
import io.holdfast.core.Limit;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.queue.QueueEvent.QueueTopic;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult.Availability;
import io.holdfast.queue.Shard;
import io.holdfast.web.ProblemException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The receives that wait on this node for a message, in memory and in first-come, first-served order. While receives
 * wait for a shard, one virtual thread watches it, and wakes as many of them as there are messages.
 *
 * <p>All nodes with a replica of the shard learn of a new message. The leader wakes its waiters first; the other nodes
 * wait a few milliseconds, and wake a waiter only if the message is still there.
 */
public final class ReceiveWaiters implements UsageSource {

    /** How long other nodes wait for the leader to deliver a message to its own waiters. */
    private static final int LEADER_FIRST_MILLIS_MIN = 3;

    private static final int LEADER_FIRST_MILLIS_MAX = 9;

    /** After this time without an event a watcher checks the shard anyway, and ends if no receive waits. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    /**
     * Bounds of the polling interval for shards without a local replica, whose events this node does not receive. It
     * doubles while there is no message.
     */
    private static final long POLL_MILLIS_MIN = 100;

    private static final long POLL_MILLIS_MAX = 1_000;

    /** The shortest interval between checks of a shard whose rate holds back messages. */
    private static final long RECHECK_MILLIS_MIN = 5;

    private static final Availability NOTHING = new Availability(false, 0, 0);

    /** The key of a wait queue: a queue, and the shards from which its receives take messages. */
    private record WaitKey(QueueName queue, Map<Shard, DataGroup> shards) {}

    private final int waitersMax;
    private final Timeouts timeouts = new Timeouts();
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<WaitKey, WaitQueue> waitQueues = new HashMap<>();
    private long tickets;
    private int count;
    private boolean closed;

    ReceiveWaiters(int waitersMax) {

        this.waitersMax = waitersMax;
    }

    /** The waiters for the same shards, in the order of their arrival. */
    private static final class WaitQueue {
        private final TreeMap<Long, Waiter> sleeping = new TreeMap<>();
        private final Set<Shard> watched = new HashSet<>();
        private int checking;
        /** Whether a message arrived while a waiter was checking the shards, so that the waiter may have missed it. */
        private boolean missed;
    }

    /** A waiting receive. No message is missed between its creation and {@link #close}. */
    final class Waiter implements AutoCloseable {

        private final long ticket;
        private final WaitQueue waitQueue;
        private CompletableFuture<Boolean> woken = new CompletableFuture<>();
        private boolean checking = true;

        private Waiter(long ticket, WaitQueue waitQueue) {
            this.ticket = ticket;
            this.waitQueue = waitQueue;
            waitQueue.checking++;
        }

        /** Waits until there may be a message, the timeout expires, or the node stops. */
        void await(long nanos) {
            var signal = sleep();
            try {
                var unused = timeouts.await(signal, nanos);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                wakeUp();
            }
        }

        /** Marks the waiter as sleeping after it found no message; returns the future that wakes it. */
        private CompletableFuture<Boolean> sleep() {
            lock.lock();
            try {
                woken = closed ? CompletableFuture.completedFuture(true) : new CompletableFuture<>();
                checking = false;
                waitQueue.checking--;
                waitQueue.sleeping.put(ticket, this);
                recheckMissed(waitQueue);
                return woken;
            } finally {
                lock.unlock();
            }
        }

        private void wakeUp() {
            lock.lock();
            try {
                if (!checking) {
                    waitQueue.sleeping.remove(ticket);
                    checking = true;
                    waitQueue.checking++;
                }
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void close() {
            lock.lock();
            try {
                waitQueue.checking--;
                count--;
                recheckMissed(waitQueue);
            } finally {
                lock.unlock();
            }
        }
    }

    /**
     * Adds a waiter. The caller checks the shards once more before it waits.
     *
     * @throws ProblemException if the limit of waiters is reached
     */
    Waiter enter(QueueName queue, Map<Shard, DataGroup> shards) {
        lock.lock();
        try {
            if (count >= waitersMax) {
                throw new ProblemException(QueueProblems.waitersExhausted(waitersMax));
            }
            count++;
            var key = new WaitKey(queue, shards);
            var waitQueue = waitQueues.computeIfAbsent(key, _ -> new WaitQueue());
            for (var shard : shards.keySet()) {
                if (!closed && waitQueue.watched.add(shard)) {
                    Thread.ofVirtual().name("queue-watch-" + shard).start(() -> watch(key, waitQueue, shard));
                }
            }
            return new Waiter(++tickets, waitQueue);
        } finally {
            lock.unlock();
        }
    }

    private void watch(WaitKey key, WaitQueue waitQueue, Shard shard) {
        var group = Objects.requireNonNull(key.shards().get(shard));
        try {
            boolean heard = true;
            long pauseMillis = POLL_MILLIS_MIN;
            while (isWatcherNeeded(key, waitQueue, shard, heard)) {
                if (group.isHere()) {
                    heard = listen(waitQueue, group, shard);
                    pauseMillis = POLL_MILLIS_MIN;
                } else {
                    var seen = check(waitQueue, group, shard);
                    heard = seen.claimable() > 0;
                    pauseMillis = heard ? POLL_MILLIS_MIN : Math.min(2 * pauseMillis, POLL_MILLIS_MAX);
                    Thread.sleep(untilNextCheck(seen, Duration.ofMillis(pauseMillis)));
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for an event of the shard; returns whether there was one. */
    private boolean listen(WaitQueue waitQueue, DataGroup group, Shard shard) throws InterruptedException {
        try (var parked = group.park(new QueueTopic(shard))) {
            return parked.await(untilNextCheck(check(waitQueue, group, shard), CHECK_INTERVAL));
        }
    }

    private static Duration untilNextCheck(Availability seen, Duration longest) {
        return seen.recheckMillis() == 0
                ? longest
                : Duration.ofMillis(Math.clamp(seen.recheckMillis(), RECHECK_MILLIS_MIN, longest.toMillis()));
    }

    /**
     * Whether the watcher has to continue. It outlives the last waiter for a moment, because most consumers receive
     * again.
     */
    private boolean isWatcherNeeded(WaitKey key, WaitQueue waitQueue, Shard shard, boolean heard) {
        lock.lock();
        try {
            if (!closed && (heard || !waitQueue.sleeping.isEmpty() || waitQueue.checking > 0)) {
                return true;
            }
            waitQueue.watched.remove(shard);
            if (waitQueue.watched.isEmpty()) {
                waitQueues.remove(key, waitQueue);
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Wakes as many waiters as there are messages. */
    private Availability check(WaitQueue waitQueue, DataGroup group, Shard shard) throws InterruptedException {
        if (!isNeeded(waitQueue)) {
            return NOTHING;
        }
        var ready = ready(group, shard);
        if (ready.claimable() > 0 && !group.leads()) {
            Thread.sleep(ThreadLocalRandom.current().nextInt(LEADER_FIRST_MILLIS_MIN, LEADER_FIRST_MILLIS_MAX));
            ready = ready(group, shard);
        }
        if (ready.claimable() > 0) {
            wake(waitQueue, ready.claimable());
        }
        return ready;
    }

    private boolean isNeeded(WaitQueue waitQueue) {
        lock.lock();
        try {
            return !waitQueue.sleeping.isEmpty() || waitQueue.checking > 0;
        } finally {
            lock.unlock();
        }
    }

    /**
     * The number of messages that can be received, according to the local replica. Without a replica, the watcher asks
     * the leader once for all waiters, each of which would otherwise ask for every shard.
     */
    private static Availability ready(DataGroup group, Shard shard) {
        try {
            var localAvailability = new QueueQuery.CheckAvailability(shard);
            var seen = group.askLocal(localAvailability);
            return seen == null ? group.ask(localAvailability) : seen;
        } catch (ClusterException _) {
            return NOTHING;
        }
    }

    /**
     * Wakes waiters until there is one active waiter per message. Waiters that are already checking the shards count
     * as active.
     */
    private void wake(WaitQueue waitQueue, long ready) {
        lock.lock();
        try {
            waitQueue.missed |= waitQueue.checking > 0;
            for (long missing = ready - waitQueue.checking; missing > 0 && !waitQueue.sleeping.isEmpty(); missing--) {
                signal(waitQueue);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Wakes the first sleeping waiter if another one may have missed a message because it checked too early. */
    private static void recheckMissed(WaitQueue waitQueue) {
        if (waitQueue.missed && !waitQueue.sleeping.isEmpty()) {
            waitQueue.missed = false;
            signal(waitQueue);
        }
    }

    private static void signal(WaitQueue waitQueue) {
        var first = waitQueue.sleeping.pollFirstEntry().getValue();
        first.checking = true;
        waitQueue.checking++;
        first.woken.complete(true);
    }

    /** Whether the node is stopping. */
    boolean isClosed() {
        lock.lock();
        try {
            return closed || Thread.currentThread().isInterrupted();
        } finally {
            lock.unlock();
        }
    }

    /** Number of waiters, whether they sleep or check the shards. */
    public int count() {
        lock.lock();
        try {
            return count;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.WAITING_RECEIVES, count(), waitersMax);
    }

    /** Number of sleeping waiters. */
    public int sleeping() {
        lock.lock();
        try {
            return waitQueues.values().stream()
                    .mapToInt(waitQueue -> waitQueue.sleeping.size())
                    .sum();
        } finally {
            lock.unlock();
        }
    }

    /** Whether a waiter of the queue may have missed a message. */
    boolean hasMissed(QueueName queue) {
        lock.lock();
        try {
            return waitQueues.entrySet().stream()
                    .anyMatch(each -> each.getKey().queue().equals(queue) && each.getValue().missed);
        } finally {
            lock.unlock();
        }
    }

    /** Number of waiters on this node by queue. */
    public Map<QueueName, Integer> waiting() {
        lock.lock();
        try {
            var counts = new TreeMap<QueueName, Integer>();
            waitQueues.forEach((key, waitQueue) ->
                    counts.merge(key.queue(), waitQueue.sleeping.size() + waitQueue.checking, Integer::sum));
            return counts;
        } finally {
            lock.unlock();
        }
    }

    /** Ends all waits, because the node is stopping. */
    public void close() {
        lock.lock();
        try {
            closed = true;
            waitQueues
                    .values()
                    .forEach(waitQueue -> waitQueue.sleeping.values().forEach(waiter -> waiter.woken.complete(true)));
        } finally {
            lock.unlock();
        }
    }
}
