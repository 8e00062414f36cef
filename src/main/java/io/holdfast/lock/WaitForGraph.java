package io.holdfast.lock;

import io.holdfast.core.Owner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The wait-for graph, and the search for deadlocks in it. Owners are the nodes; a waiter has an edge to each holder it
 * conflicts with (hard) and to each earlier waiter it conflicts with (soft), in the queues of all the locks it waits
 * for. No edge leads to a waiter that may be overtaken.
 *
 * <p>An owner waits with one ticket at a time and must be granted all its locks, so a cycle is a deadlock and a
 * deadlock is a cycle (the AND model of Knapp, Deadlock detection in distributed databases, 1987). All owners in a
 * cycle wait. A grant closes no cycle, not even one that overtakes waiters and so gives them edges to its owner,
 * because that owner then waits for nothing. The end of a hold or a wait only removes edges, and a conversion that goes
 * ahead of other waiters only adds edges to its own owner. So only the start of a wait can close a cycle, and the cycle
 * passes through that waiter: a search from there finds it at once, and in the same way on every replica.
 */
final class WaitForGraph {

    /**
     * One owner waits for another.
     *
     * @param lock the lock that the waiter waits for
     * @param mode the mode that the waiter requests
     * @param holds whether the other owner holds the lock; otherwise it is before the waiter in the queue
     * @param otherMode the mode that the other owner holds or requests
     * @param reference the token of the other owner's hold, or the ticket with which it waits
     */
    record Edge(
            LockWaiter waiter,
            LockName lock,
            LockMode mode,
            Owner other,
            boolean holds,
            LockMode otherMode,
            long reference) {}

    /** The result of a search: a cycle, as the path from its first owner back to it; no cycle; or an aborted search. */
    record Finding(List<Edge> cycle, boolean isTruncated) {

        boolean isCycle() {
            return !cycle.isEmpty();
        }
    }

    private static final Finding NOTHING = new Finding(List.of(), false);
    private static final Finding TRUNCATED = new Finding(List.of(), true);

    private final LockTable table;
    private long visited;

    WaitForGraph(LockTable table) {
        this.table = table;
    }

    /** The shortest cycle through this waiter. */
    Finding cycleThrough(LockWaiter waiter) {
        return isWaitedFor(waiter) ? new Search(waiter).run() : NOTHING;
    }

    /** How many owners the searches of this node have visited. */
    long visited() {
        return visited;
    }

    /** Whether any owner may wait for the waiter's owner. Usually none does, and no search is needed. */
    private boolean isWaitedFor(LockWaiter waiter) {
        for (var lockRequest : waiter.wants()) {
            if (table.named(lockRequest.lock()).isWaitedForBehind(waiter.sortKey())) {
                return true;
            }
        }
        // Both directions give the same result, so scan the shorter list.
        var holds = table.sessionIndex.holds(waiter.owner().session()).values();
        var waiters = table.tickets.waiting();
        return holds.size() <= waiters.size()
                ? holds.stream()
                        .anyMatch(hold -> hold.owner().equals(waiter.owner()) && isAwaitedByAnother(hold, waiter))
                : waiters.stream().anyMatch(other -> wantsLockHeldBy(other, waiter));
    }

    private boolean wantsLockHeldBy(LockWaiter other, LockWaiter waiter) {
        return !other.ticket().equals(waiter.ticket())
                && other.wants().stream()
                        .anyMatch(wanted -> table.named(wanted.lock()).holdOf(waiter.owner()) != null);
    }

    private static boolean isAwaitedByAnother(LockHold hold, LockWaiter waiter) {
        for (var other : hold.lock.queue()) {
            if (!other.ticket().equals(waiter.ticket())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Passes the edges of a waiter to {@code each} until it returns false: for each lock first those to holders, then
     * those to earlier waiters.
     */
    boolean edges(LockWaiter waiter, Predicate<Edge> each) {
        for (var lockRequest : waiter.wants()) {
            var lock = table.named(lockRequest.lock());
            if (!hardEdges(waiter, lock, lockRequest.mode(), each)
                    || !softEdges(waiter, lock, lockRequest.mode(), Long.MIN_VALUE, each)) {
                return false;
            }
        }
        return true;
    }

    private static boolean hardEdges(LockWaiter waiter, Lock lock, LockMode mode, Predicate<Edge> each) {
        for (var hold : lock.holders()) {
            if (mode.conflictsWith(hold.mode)
                    && !hold.owner().equals(waiter.owner())
                    && !each.test(
                            new Edge(waiter, lock.name, mode, hold.owner(), true, hold.mode, hold.token.value()))) {
                return false;
            }
        }
        return true;
    }

    private static boolean softEdges(LockWaiter waiter, Lock lock, LockMode mode, long from, Predicate<Edge> each) {
        if (from >= waiter.sortKey()) {
            return true;
        }
        for (var earlier : lock.queueBefore(from, waiter.sortKey())) {
            var otherMode = earlier.mode(lock.name);
            if (earlier.reserves()
                    && mode.conflictsWith(otherMode)
                    && !each.test(new Edge(
                            waiter,
                            lock.name,
                            mode,
                            earlier.owner(),
                            false,
                            otherMode,
                            earlier.ticket().value()))) {
                return false;
            }
        }
        return true;
    }

    /**
     * A breadth-first search, so that it finds a shortest cycle. It scans each part of a queue once for each mode,
     * however many waiters are behind it, so a long queue costs its length and not the square of it.
     */
    private final class Search {

        private record Scanned(LockName lock, LockMode mode) {}

        private final LockWaiter start;
        private final Map<Owner, Edge> reachedBy = new LinkedHashMap<>();
        private final Map<Scanned, Long> scannedTo = new LinkedHashMap<>();
        private final Set<Scanned> holdersScanned = new LinkedHashSet<>();
        private final ArrayDeque<LockWaiter> frontier = new ArrayDeque<>();
        private @Nullable Edge last;

        Search(LockWaiter start) {
            this.start = start;
        }

        Finding run() {
            frontier.add(start);
            while (!frontier.isEmpty()) {
                if (!explore(frontier.removeFirst())) {
                    return last == null ? TRUNCATED : new Finding(wayBack(last), false);
                }
            }
            return NOTHING;
        }

        /** Follows the edges of a waiter; returns false if the search is over. */
        private boolean explore(LockWaiter waiter) {
            for (var lockRequest : waiter.wants()) {
                var lock = table.named(lockRequest.lock());
                var scan = new Scanned(lock.name, lockRequest.mode());
                var done = scannedTo.get(scan);
                // A scan for a conversion leaves out its owner's own hold, which others do conflict with, so it is not
                // reused for them.
                boolean holdersSeen = !waiter.conversion() && !holdersScanned.add(scan);
                if (!holdersSeen && !hardEdges(waiter, lock, lockRequest.mode(), this::follow)) {
                    return false;
                }
                long from = done == null ? Long.MIN_VALUE : done;
                if (!softEdges(waiter, lock, lockRequest.mode(), from, this::follow)) {
                    return false;
                }
                scannedTo.put(scan, Math.max(from, waiter.sortKey()));
            }
            return true;
        }

        private boolean follow(Edge edge) {
            if (edge.other().equals(start.owner())) {
                last = edge;
                return false;
            }
            if (reachedBy.putIfAbsent(edge.other(), edge) == null) {
                visited++;
                if (reachedBy.size() > LockLimits.SEARCH_OWNERS_MAX) {
                    return false;
                }
                var next = table.tickets.of(edge.other());
                if (next != null) {
                    frontier.add(next);
                }
            }
            return true;
        }

        private List<Edge> wayBack(Edge closing) {
            var cycle = new ArrayList<Edge>();
            for (var edge = closing;
                    edge != null;
                    edge = reachedBy.get(edge.waiter().owner())) {
                cycle.addFirst(edge);
            }
            return cycle;
        }
    }
}
