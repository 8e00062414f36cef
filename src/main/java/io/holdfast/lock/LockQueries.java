package io.holdfast.lock;

import io.holdfast.core.Owner;
import io.holdfast.core.PrefixScan;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.lock.LockCommand.Acquire;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Read-only queries of the lock state machine. Results are copies; call only on the thread that may read the machine.
 */
public final class LockQueries {

    /** The maximum number of holders or waiters that one result lists by default; the total counts are not capped. */
    public static final int SHOWN_MAX = 100;

    /** How many locks one listing scans before it returns with a cursor. */
    private static final int SCANNED_MAX = 10_000;

    /** The maximum number of edges of the wait-for graph in one result. */
    public static final int EDGES_MAX = 10_000;

    private final LockTable table;
    private final WaitForGraph graph;
    private final DeadlockResolver deadlockResolver;
    private final RevokeCommands revokeCommands;

    LockQueries(LockMachine machine) {
        this.table = machine.table;
        this.graph = machine.graph;
        this.deadlockResolver = machine.deadlockResolver;
        this.revokeCommands = machine.revokeCommands;
    }

    /** A lock with its holders and waiters. A lock that is not stored is free. */
    public LockView inspect(LockName name) {
        return inspect(name, SHOWN_MAX);
    }

    /** A lock with at most this many holders, and as many waiters. */
    public LockView inspect(LockName name, int limit) {
        var lock = table.locks.get(name);
        return lock == null ? new LockView(name, List.of(), 0, List.of(), 0, 0) : view(lock, limit);
    }

    /** Whether the acquisition would have to wait for another waiter, and not only for the current holders. */
    public boolean queuesBehindWaiter(Acquire command) {
        return command.wants().stream().anyMatch(wanted -> {
            var lock = table.locks.get(wanted.lock());
            return lock != null && lock.holdOf(command.owner()) == null && lock.isReservedAgainst(wanted.mode());
        });
    }

    private static LockView view(Lock lock, int limit) {
        return new LockView(
                lock.name,
                holders(lock, limit),
                lock.holders().size(),
                lock.queue().stream().limit(limit).toList(),
                lock.queue().size(),
                lock.delayedUntilMillis(LockMode.X));
    }

    private static List<LockHolder> holders(Lock lock, int limit) {
        return lock.holders().stream().limit(limit).map(LockHold::view).toList();
    }

    /** The state of a ticket; null if it never existed, or ended long ago. */
    public @Nullable LockTicketView ticket(TicketId ticket) {
        var waiter = table.tickets.waiting(ticket);
        if (waiter != null) {
            return waiting(waiter);
        }
        var past = table.tickets.past(ticket);
        if (past == null) {
            return null;
        }
        return new LockTicketView(
                ticket,
                past.state(),
                past.owner(),
                past.grants(),
                past.conversion(),
                table.holdsOf(past).stream().map(LockHold::view).toList(),
                past.state() == LockTicketState.GRANTED && table.tickets.unclaimed(ticket) == null,
                0,
                List.of(),
                List.of(),
                0,
                past.deadlock(),
                null);
    }

    /**
     * The ticket with an unclaimed grant of the same locks to the same owner, so that a repeated request can claim it;
     * null if there is none.
     */
    public @Nullable TicketId unclaimed(Acquire asked) {
        var lock = table.locks.get(asked.wants().getFirst().lock());
        var hold = lock == null ? null : lock.holdOf(asked.owner());
        var ticket = hold == null ? null : hold.unclaimed;
        var granted = ticket == null ? null : table.tickets.past(ticket);
        if (granted == null || granted.grants().size() != asked.wants().size()) {
            return null;
        }
        for (int i = 0; i < asked.wants().size(); i++) {
            var lockRequest = asked.wants().get(i);
            var grant = granted.grants().get(i);
            if (!grant.lock().equals(lockRequest.lock()) || !grant.mode().covers(lockRequest.mode())) {
                return null;
            }
        }
        return ticket;
    }

    private LockTicketView waiting(LockWaiter waiter) {
        var ahead = new LinkedHashMap<TicketId, LockWaiter>();
        var holders = new ArrayList<LockHolder>();
        int position = 1;
        long delayedUntilMillis = 0;
        for (var lockRequest : waiter.wants()) {
            var lock = table.named(lockRequest.lock());
            holders.addAll(holders(lock, SHOWN_MAX));
            delayedUntilMillis = Math.max(delayedUntilMillis, lock.delayedUntilMillis(lockRequest.mode()));
            for (var earlier : lock.firstReservedBefore(waiter, SHOWN_MAX)) {
                if (ahead.size() < SHOWN_MAX) {
                    ahead.put(earlier.ticket(), earlier);
                }
            }
            position = Math.max(position, lock.countReservedBefore(waiter) + 1);
        }
        return new LockTicketView(
                waiter.ticket(),
                LockTicketState.WAITING,
                waiter.owner(),
                EndedLockTicket.of(waiter, LockTicketState.WAITING, 0).grants(),
                waiter.conversion(),
                List.of(),
                false,
                position,
                List.copyOf(ahead.values()),
                List.copyOf(holders),
                delayedUntilMillis,
                0,
                waiter);
    }

    /** Why the ticket waits: the chain of edges from its owner to an owner that does not wait. */
    public List<WaitEdge> chain(TicketId ticket) {
        var links = new ArrayList<WaitEdge>();
        var seen = new LinkedHashSet<Owner>();
        var waiter = table.tickets.waiting(ticket);
        while (waiter != null && links.size() < SHOWN_MAX && seen.add(waiter.owner())) {
            var edge = firstEdge(waiter);
            if (edge == null) {
                break;
            }
            links.add(link(edge));
            waiter = table.tickets.of(edge.other());
        }
        return links;
    }

    private WaitForGraph.@Nullable Edge firstEdge(LockWaiter waiter) {
        var first = new ArrayList<WaitForGraph.Edge>(1);
        graph.edges(waiter, edge -> {
            first.add(edge);
            return false;
        });
        return first.isEmpty() ? null : first.getFirst();
    }

    private WaitEdge link(WaitForGraph.Edge edge) {
        var hold = edge.holds() ? table.named(edge.lock()).holdOf(edge.other()) : null;
        return new WaitEdge(
                edge.waiter().owner(),
                edge.waiter().ticket(),
                edge.lock(),
                edge.mode(),
                edge.other(),
                hold == null ? null : hold.view(),
                edge.otherMode());
    }

    /** The wait-for graph over locks whose name has this prefix, up to {@link #EDGES_MAX} edges. */
    public WaitGraph waitGraph(String prefix) {
        var links = new ArrayList<WaitEdge>();
        boolean whole = true;
        for (var waiter : table.tickets.waiting()) {
            whole = graph.edges(waiter, edge -> {
                if (!edge.lock().value().startsWith(prefix)) {
                    return true;
                }
                if (links.size() == EDGES_MAX) {
                    return false;
                }
                links.add(link(edge));
                return true;
            });
            if (!whole) {
                break;
            }
        }
        return new WaitGraph(links, !whole);
    }

    /** The edges of the wait-for graph. */
    public record WaitGraph(List<WaitEdge> links, boolean isTruncated) {}

    /** The waits that a lock-delay or minimum hold blocks, for locks with this prefix; at most {@link #EDGES_MAX}. */
    public List<DelayedWait> delayedWaits(String prefix, long nowMillis) {
        return table.tickets.waiting().stream()
                .flatMap(waiter -> waiter.wants().stream()
                        .filter(wanted -> wanted.lock().value().startsWith(prefix))
                        .map(wanted -> new DelayedWait(
                                waiter.owner(),
                                waiter.ticket(),
                                wanted.lock(),
                                table.named(wanted.lock()).delayedUntilMillis(wanted.mode()))))
                .filter(wait -> wait.untilMillis() > nowMillis)
                .limit(EDGES_MAX)
                .toList();
    }

    /** A wait for a lock that is unavailable until this cluster time. It need not be in the wait-for graph. */
    public record DelayedWait(Owner owner, TicketId ticket, LockName lock, long untilMillis) {}

    /** A deadlock by its number; null if it never existed or is no longer kept. */
    public @Nullable Deadlock deadlock(long number) {
        return deadlockResolver.record(number);
    }

    /** The recorded deadlocks, newest first. */
    public List<Deadlock> deadlocks() {
        return new ArrayList<>(deadlockResolver.records()).reversed();
    }

    /** The recorded forced releases, newest first. */
    public List<ForcedRelease> forcedReleases() {
        return new ArrayList<>(revokeCommands.records()).reversed();
    }

    /** A page of locks; the next page starts after {@code last}, which is null on the last page. */
    public record Page(List<LockView> locks, @Nullable LockName last) {}

    /**
     * Which locks to list.
     *
     * @param owner only those held by an owner of this name; null for all
     * @param session only those held by this session; null for all
     * @param contended only those with waiters
     * @param heldSinceBefore only those held since before this cluster time; {@link LockHold#NEVER} for all
     */
    public record Filter(
            String prefix,
            @Nullable String owner,
            @Nullable SessionId session,
            boolean contended,
            long heldSinceBefore) {

        public Filter(String prefix, @Nullable String owner, @Nullable SessionId session, boolean contended) {
            this(prefix, owner, session, contended, LockHold.NEVER);
        }

        /** The same filter, restricted to locks that an owner has held since before this cluster time. */
        public Filter heldSinceBefore(long millis) {
            return new Filter(prefix, owner, session, contended, millis);
        }

        boolean admits(Lock lock) {
            boolean anyHolder = owner == null && session == null && heldSinceBefore == LockHold.NEVER;
            return (!contended || !lock.queue().isEmpty())
                    && (anyHolder || lock.holders().stream().anyMatch(this::admits));
        }

        /** Whether this one holder meets all conditions. */
        private boolean admits(LockHold hold) {
            return (owner == null || hold.owner().name().equals(owner))
                    && (session == null || hold.owner().session().equals(session))
                    && hold.sinceMillis < heldSinceBefore;
        }
    }

    /** Lists locks by name, after {@code after}. */
    public Page list(Filter filter, @Nullable LockName after, int limit) {
        var found = new ArrayList<LockView>();
        int scanned = 0;
        LockName last = null;
        for (var lock : PrefixScan.startingAt(table.locks, filter.prefix(), after, LockName::new)
                .values()) {
            if (!lock.name.value().startsWith(filter.prefix())) {
                return new Page(found, null);
            }
            if (found.size() == limit || scanned == SCANNED_MAX) {
                return new Page(found, last);
            }
            scanned++;
            last = lock.name;
            if (filter.admits(lock)) {
                found.add(view(lock, SHOWN_MAX));
            }
        }
        return new Page(found, null);
    }

    /** The cluster time at which each lock with waiters was granted to its oldest holder. */
    public Map<LockName, Long> contendedHolds() {
        var since = new LinkedHashMap<LockName, Long>();
        for (var waiter : table.tickets.waiting()) {
            for (var wanted : waiter.wants()) {
                var holders = table.named(wanted.lock()).holders();
                if (!holders.isEmpty()) {
                    since.put(wanted.lock(), holders.iterator().next().sinceMillis);
                }
            }
        }
        return since;
    }

    /** The holds of the session, in order of the locks' names. */
    public List<HeldLock> holdsOf(SessionId session) {
        return table.sessionIndex.holds(session).values().stream()
                .limit(SHOWN_MAX)
                .map(hold -> new HeldLock(hold.lock.name, hold.view()))
                .toList();
    }

    /** A lock and one of its holders. */
    public record HeldLock(LockName lock, LockHolder holder) {}

    /** The waits of the session, the oldest first. */
    public List<LockTicketView> waitsOf(SessionId session) {
        var waits = new ArrayList<LockTicketView>();
        for (var ticket : table.sessionIndex.waits(session)) {
            var view = waits.size() == SHOWN_MAX ? null : ticket(ticket);
            if (view != null) {
                waits.add(view);
            }
        }
        return waits;
    }

    /** The total number of the session's holds; the list may be truncated. */
    public int holdCount(SessionId session) {
        return table.sessionIndex.holds(session).size();
    }

    /** The total number of the session's waits; the list may be truncated. */
    public int waitCount(SessionId session) {
        return table.sessionIndex.waits(session).size();
    }
}
