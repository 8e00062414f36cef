package io.holdfast.queue.service;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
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
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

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
    private final Map<WaitKey, WaitQueue> waitQueues = new ConcurrentHashMap<>();
    private int count;
    private volatile boolean closed;

    ReceiveWaiters(int waitersMax) {
        this.waitersMax = waitersMax;
    }

    /** The waiters for the same shards, and what is known about those. */
    private static final class WaitQueue {

        private final Map<Shard, DataGroup> shards;
        private final WaitLine line = new WaitLine(this::available);
        private final Set<Shard> watched = new HashSet<>();

        /** The latest number of messages that the leader reported, for shards without a local replica. */
        private final Map<Shard, Long> reported = new ConcurrentHashMap<>();

        WaitQueue(Map<Shard, DataGroup> shards) {
            this.shards = shards;
        }

        private long available() {
            long sum = 0;
            for (var shard : shards.entrySet()) {
                long local = ShardRouter.localAvailability(shard.getValue(), shard.getKey());
                sum += local < 0 ? reported.getOrDefault(shard.getKey(), 0L) : local;
            }
            return sum;
        }

        /** Queries a shard: linearizably if required or if there is no local replica. */
        private Availability query(DataGroup group, Shard shard, boolean isLinearizable) {
            var query = new QueueQuery.CheckAvailability(shard);
            Availability seen;
            try {
                var local = isLinearizable ? null : group.askLocal(query);
                seen = local == null ? group.ask(query) : local;
            } catch (ClusterException _) {
                seen = NOTHING;
            }
            reported.put(shard, seen.claimable());
            return seen;
        }
    }

    /**
     * Adds a waiter. The caller checks the shards once more before it waits.
     *
     * @throws ProblemException if the limit of waiters is reached
     */
    synchronized WaitLine.Waiter enter(QueueName queue, Map<Shard, DataGroup> shards) {
        if (count >= waitersMax) {
            throw new ProblemException(QueueProblems.waitersExhausted(waitersMax));
        }
        count++;
        var key = new WaitKey(queue, shards);
        var waitQueue = waitQueues.computeIfAbsent(key, _ -> new WaitQueue(shards));
        for (var shard : shards.keySet()) {
            if (!closed && waitQueue.watched.add(shard)) {
                Thread.ofVirtual().name("queue-watch-" + shard).start(() -> watch(key, waitQueue, shard));
            }
        }
        return waitQueue.line.enter(this::leave);
    }

    private synchronized void leave() {
        count--;
    }

    /** The number of messages that a new receive may take without overtaking a waiter. */
    long allowance(QueueName queue, Map<Shard, DataGroup> shards) {
        var waitQueue = waitQueues.get(new WaitKey(queue, shards));
        return waitQueue == null ? WaitLine.UNLIMITED : waitQueue.line.allowance();
    }

    /** Lets the waiters take the messages that were sent before this call, unless enough remain for the caller. */
    void yieldToWaiters(QueueName queue, Map<Shard, DataGroup> shards, int wanted) {
        var waitQueue = waitQueues.get(new WaitKey(queue, shards));
        if (waitQueue != null && waitQueue.line.allowance() < wanted) {
            shards.forEach((shard, group) -> waitQueue.query(group, shard, !group.leads() && group.leader() != null));
            waitQueue.line.yieldToWaiters();
        }
    }

    /** {@linkplain WaitLine#invite Invites} the waiters for this shard alone, if this node leads it. */
    void invite(Shard shard, DataGroup group, long messages) {
        var waitQueue = waitQueues.get(new WaitKey(shard.queue(), Map.of(shard, group)));
        if (waitQueue != null && group.leads()) {
            waitQueue.line.invite(messages);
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
    private synchronized boolean isWatcherNeeded(WaitKey key, WaitQueue waitQueue, Shard shard, boolean heard) {
        if (!closed && (heard || waitQueue.line.size() > 0)) {
            return true;
        }
        waitQueue.watched.remove(shard);
        if (waitQueue.watched.isEmpty()) {
            waitQueues.remove(key, waitQueue);
        }
        return false;
    }

    /** Wakes as many waiters as there are messages. Without a replica, it asks the leader once for all of them. */
    private static Availability check(WaitQueue waitQueue, DataGroup group, Shard shard) throws InterruptedException {
        if (waitQueue.line.size() == 0) {
            return NOTHING;
        }
        var ready = waitQueue.query(group, shard, false);
        if (ready.claimable() > 0 && !group.leads()) {
            Thread.sleep(ThreadLocalRandom.current().nextInt(LEADER_FIRST_MILLIS_MIN, LEADER_FIRST_MILLIS_MAX));
            ready = waitQueue.query(group, shard, false);
        }
        if (ready.claimable() > 0) {
            waitQueue.line.wake();
        }
        return ready;
    }

    /** Whether the node is stopping. */
    boolean isClosed() {
        return closed || Thread.currentThread().isInterrupted();
    }

    /** Number of waiters, whether they sleep or check the shards. */
    public synchronized int count() {
        return count;
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.WAITING_RECEIVES, count(), waitersMax);
    }

    /** Number of sleeping waiters. */
    public int sleeping() {
        return waitQueues.values().stream()
                .mapToInt(waitQueue -> waitQueue.line.sleeping())
                .sum();
    }

    /** Number of waiters on this node by queue. */
    public Map<QueueName, Integer> waiting() {
        var counts = new TreeMap<QueueName, Integer>();
        waitQueues.forEach((key, waitQueue) -> counts.merge(key.queue(), waitQueue.line.size(), Integer::sum));
        return counts;
    }

    /** Ends all waits, because the node is stopping. */
    public synchronized void close() {
        closed = true;
        waitQueues.values().forEach(waitQueue -> waitQueue.line.wake(WaitLine.UNLIMITED));
    }
}
