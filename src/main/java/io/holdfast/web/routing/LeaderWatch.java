package io.holdfast.web.routing;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.CoordinationGroup;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Tells which node leads, and wakes requests that wait for a change of leadership. One thread polls for all of them, and only
 * while there are any, so an election with thousands of requests in flight costs no more than one with a few.
 */
public final class LeaderWatch {

    private static final long POLL_MILLIS = 20;

    /** A request that waits for a leader other than the one given; null waits for any leader. */
    private record Waiting(@Nullable ClusterNode than, CompletableFuture<LeaderLocation> found) {

        boolean isOver(LeaderLocation now) {
            return than == null ? !(now instanceof LeaderLocation.Unknown) : now.isOtherThan(than);
        }
    }

    /** A task that is cancelled when a node other than the given one leads. */
    private record LeaderTask(ClusterNode leader, Future<?> work) {}

    private final CoordinationGroup coordinationGroup;
    private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
    private final Set<LeaderTask> tasks = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean polling = new AtomicBoolean();

    public LeaderWatch(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
    }

    LeaderLocation now() {
        if (coordinationGroup.leads()) {
            return LeaderLocation.HERE;
        }
        var leader = coordinationGroup.leader();
        return leader == null || leader.node().equals(coordinationGroup.node())
                ? LeaderLocation.UNKNOWN
                : new LeaderLocation.There(leader);
    }

    /** See {@link CoordinationGroup#leaderObstacle}. */
    @Nullable
    String obstacle() {
        return coordinationGroup.leaderObstacle();
    }

    /** See {@link CoordinationGroup#endsForwardedWaits}. */
    boolean endsForwardedWaits() {
        return coordinationGroup.endsForwardedWaits();
    }

    /** Waits until there is a leader; after the timeout, or if its link is blocked, returns the current state. */
    LeaderLocation await(Duration timeout) {
        var now = now();
        return now instanceof LeaderLocation.Unknown && obstacle() == null ? await(null, timeout) : now;
    }

    /** Waits until a node other than the given one leads; after the timeout returns the current state. */
    LeaderLocation awaitOther(ClusterNode leader, Duration timeout) {
        var now = now();
        return now.isOtherThan(leader) ? now : await(leader, timeout);
    }

    /**
     * Returns where to redirect a client, which cannot be redirected again if that node hangs. A silent leader may be paused
     * with its port still open, so this waits for its next heartbeat or for another leader.
     */
    LeaderLocation awaitHeard(Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        while (!coordinationGroup.hearsLeader() && obstacle() == null && System.nanoTime() < end) {
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return now();
            }
        }
        return await(Duration.ofNanos(Math.max(0, end - System.nanoTime())));
    }

    private LeaderLocation await(@Nullable ClusterNode than, Duration timeout) {
        if (timeout.isZero() || timeout.isNegative()) {
            return now();
        }
        var mine = new Waiting(than, new CompletableFuture<>());
        waiting.add(mine);
        try {
            startPolling();
            return mine.found().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException _) {
            return now();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return now();
        } finally {
            waiting.remove(mine);
        }
    }

    /** Cancels the task as soon as a node other than the given one leads. Stops watching when the task is done. */
    void cancelUnlessLeads(ClusterNode leader, Future<?> work) {
        tasks.add(new LeaderTask(leader, work));
        startPolling();
    }

    private void startPolling() {
        if (polling.compareAndSet(false, true)) {
            Thread.ofVirtual().name("leader-watch").start(this::pollWhileNeeded);
        }
    }

    private void pollWhileNeeded() {
        try {
            while (!waiting.isEmpty() || !tasks.isEmpty()) {
                notifyWaiters(now());
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            polling.set(false);
        }
        if (!waiting.isEmpty() || !tasks.isEmpty()) {
            startPolling();
        }
    }

    private void notifyWaiters(LeaderLocation now) {
        for (var one : waiting) {
            if (one.isOver(now)) {
                one.found().complete(now);
            }
        }
        tasks.removeIf(one -> {
            if (!one.work().isDone() && now.isOtherThan(one.leader())) {
                one.work().cancel(true);
            }
            return one.work().isDone();
        });
    }
}
