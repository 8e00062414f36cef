package io.holdfast.lock;

import io.holdfast.core.Deadlines;
import io.holdfast.core.Event;
import io.holdfast.core.FencingToken;
import io.holdfast.core.HeapSize;
import io.holdfast.core.Owner;
import io.holdfast.core.SessionId;
import io.holdfast.core.SessionIndex;
import io.holdfast.core.SessionOptions;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All locks, and the only methods that begin, change or end a hold or a wait. After a hold or a wait has ended, the
 * caller promotes the waiters of its locks.
 */
final class LockTable {

    /**
     * A lock-delay or minimum hold in progress: after a hold in mode {@code gone} has ended, the lock stays
     * unavailable to conflicting requests.
     */
    record LockDelay(LockName lock, LockMode gone) implements Comparable<LockDelay> {

        @Override
        public int compareTo(LockDelay other) {
            int byLock = lock.compareTo(other.lock);
            return byLock != 0 ? byLock : gone.compareTo(other.gone);
        }
    }

    /** Estimated heap size of a lock, a hold, a wait and an ended ticket, excluding strings. */
    private static final int LOCK_HEAP_BYTES = 340;

    private static final int HOLD_HEAP_BYTES = 400;
    private static final int WAIT_HEAP_BYTES = 900;
    private static final int ENDED_HEAP_BYTES = 300;

    final TreeMap<LockName, Lock> locks = new TreeMap<>();
    final LockTicketTable tickets = new LockTicketTable();
    final SessionIndex<LockHold.Key, LockHold> sessionIndex = new SessionIndex<>();
    final Deadlines<LockHold.Key> leases = new Deadlines<>();
    final Deadlines<LockHold.Key> revocations = new Deadlines<>();
    final Deadlines<LockDelay> lockDelays = new Deadlines<>();
    /** The options that sessions were opened with, of which the lock-delay is used here. */
    SessionOptions sessions = _ -> 0;

    private int holds;
    private long textBytes;

    int holds() {
        return holds;
    }

    private static long textBytes(LockHold hold) {
        return HeapSize.of(hold.owner().name()) + HeapSize.of(hold.comment);
    }

    long heapBytes() {
        return (long) locks.size() * LOCK_HEAP_BYTES
                + (long) holds * HOLD_HEAP_BYTES
                + (long) tickets.waiting().size() * WAIT_HEAP_BYTES
                + (long) tickets.ended().size() * ENDED_HEAP_BYTES
                + textBytes;
    }

    Lock named(LockName name) {
        var lock = locks.get(name);
        if (lock == null) {
            throw new IllegalStateException("no such lock: " + name);
        }
        return lock;
    }

    /** The lock, created if it does not exist. */
    Lock ensure(LockName name) {
        var lock = locks.get(name);
        if (lock == null) {
            lock = new Lock(name);
            locks.put(name, lock);
            textBytes += HeapSize.of(name.value());
        }
        return lock;
    }

    LockHold held(LockHold.Key key) {
        var hold = named(key.lock()).holdOf(key.owner());
        if (hold == null) {
            throw new IllegalStateException("no such hold: " + key);
        }
        return hold;
    }

    /** The session's holds on one lock, one for each of its owners that holds it. */
    List<LockHold> holdsOf(SessionId session, LockName lock) {
        var first = new LockHold.Key(lock, new Owner(session, ""));
        var holds = new ArrayList<LockHold>(1);
        for (var hold : sessionIndex.holds(session).tailMap(first).values()) {
            if (!hold.lock.name.equals(lock)) {
                break;
            }
            holds.add(hold);
        }
        return holds;
    }

    /** The holds of one owner, in order of the locks' names. */
    List<LockHold> holdsOf(Owner owner) {
        return sessionIndex.holds(owner.session()).values().stream()
                .filter(hold -> hold.owner().equals(owner))
                .toList();
    }

    LockWaiter waiting(TicketId ticket) {
        var waiter = tickets.waiting(ticket);
        if (waiter == null) {
            throw new IllegalStateException("no such wait: " + ticket);
        }
        return waiter;
    }

    /** Creates a hold. This is the only method that does so. */
    LockHold grant(
            Stamp at,
            Lock lock,
            Owner owner,
            LockMode mode,
            AcquireOptions acquireOptions,
            @Nullable TicketId unclaimed) {
        if (lock.conflictsWithHolders(mode, null)) {
            throw new IllegalStateException(
                    "INV-1: " + mode + " granted on " + lock.name + " in conflict with its holders");
        }
        var running = lock.token(); // further holders of a shared lock join the current epoch
        var row = new LockHold.Row(
                owner,
                mode,
                running != null ? running : new FencingToken(at.sequence()),
                1,
                at.sequence(),
                at.millis(),
                acquireOptions.leaseMillis() > 0 ? at.millis() + acquireOptions.leaseMillis() : LockHold.NEVER,
                acquireOptions.minHoldMillis() > 0 ? at.millis() + acquireOptions.minHoldMillis() : 0,
                delayMillis(owner, acquireOptions),
                acquireOptions.comment(),
                unclaimed,
                null);
        var hold = new LockHold(lock, row);
        add(hold);
        return hold;
    }

    /** Read the lock-delay at grant time, because the session may have ended by the time it is needed. */
    private long delayMillis(Owner owner, AcquireOptions acquireOptions) {
        return acquireOptions.delayMillis() == AcquireOptions.DELAY_OF_THE_SESSION
                ? sessions.lockDelayMillis(owner.session())
                : acquireOptions.delayMillis();
    }

    void add(LockHold hold) {
        hold.lock.add(hold);
        sessionIndex.addHold(hold.owner().session(), hold.key, hold);
        if (hold.hasLease()) {
            leases.set(hold.key, hold.leaseUntilMillis);
        }
        if (hold.revocation != null && hold.revocation.force()) {
            revocations.set(hold.key, hold.revocation.untilMillis());
        }
        holds++;
        textBytes += textBytes(hold);
    }

    void lease(LockHold hold, long untilMillis) {
        hold.leaseUntilMillis = untilMillis;
        leases.set(hold.key, untilMillis);
    }

    void revoke(LockHold hold, Revocation revocation) {
        hold.revocation = revocation;
        if (revocation.force()) {
            revocations.set(hold.key, revocation.untilMillis());
        } else {
            revocations.clear(hold.key);
        }
    }

    /**
     * Changes the mode of a hold. This is the only method that does so. A change to or from exclusive begins a new
     * epoch.
     */
    void convert(Stamp at, LockHold hold, LockMode to) {
        if (hold.lock.conflictsWithHolders(to, hold)) {
            throw new IllegalStateException(
                    "INV-1: converted to " + to + " in conflict with the holders of " + hold.lock.name);
        }
        boolean epochBegins = hold.mode != to && (hold.mode == LockMode.X || to == LockMode.X);
        hold.lock.convert(hold, to, epochBegins ? new FencingToken(at.sequence()) : hold.token);
    }

    /** Ends a hold that was released. The lock stays unavailable for the rest of the minimum hold. */
    void giveBack(Stamp at, LockHold hold, List<Event> events) {
        drop(hold, LockTicketState.CANCELLED, events);
        events.add(new LockEvent.Released(hold.lock.name, hold.owner(), hold.token));
        delay(at, hold, hold.minUntilMillis);
    }

    /**
     * Ends a hold that its holder lost. The lock stays unavailable for the hold's own lock-delay, {@code delayMillis}
     * or the rest of the minimum hold, whichever is longest.
     */
    void lose(Stamp at, LockHold hold, LockEvent.Cause cause, long delayMillis, List<Event> events) {
        drop(hold, LockTicketState.LOST, events);
        events.add(new LockEvent.Lost(hold.lock.name, hold.owner(), hold.token, cause));
        delay(at, hold, Math.max(hold.minUntilMillis, at.millis() + Math.max(hold.delayMillis, delayMillis)));
    }

    private void delay(Stamp at, LockHold hold, long untilMillis) {
        if (untilMillis > at.millis() && untilMillis > hold.lock.delayEndMillis(hold.mode)) {
            hold.lock.delay(hold.mode, untilMillis);
            lockDelays.set(new LockDelay(hold.lock.name, hold.mode), untilMillis);
        }
    }

    /** Removes a hold. This is the only method that does so. */
    private void drop(LockHold hold, LockTicketState conversion, List<Event> events) {
        var waiter = tickets.of(hold.owner());
        if (waiter != null && waiter.converts(hold.lock.name)) {
            endWait(waiter, conversion, 0, events);
        }
        hold.lock.remove(hold);
        sessionIndex.removeHold(hold.owner().session(), hold.key);
        leases.clear(hold.key);
        revocations.clear(hold.key);
        holds--;
        textBytes -= textBytes(hold);
    }

    /**
     * Claims the grant that the hold came from, if that is still needed: a command with its token proves that the
     * holder knows of it.
     */
    void claim(LockHold hold) {
        if (hold.unclaimed != null) {
            claim(hold.unclaimed);
        }
    }

    /** Claims the grant of a ticket; null if the ticket has no unclaimed grant. */
    @Nullable
    EndedLockTicket claim(TicketId ticket) {
        var granted = tickets.unclaimed(ticket);
        if (granted == null) {
            return null;
        }
        tickets.claims.clear(ticket);
        holdsOf(granted.ticket()).forEach(hold -> hold.unclaimed = null);
        tickets.end(granted.ticket());
        return granted.ticket();
    }

    /** The holds that the ticket was granted and that still exist. */
    List<LockHold> holdsOf(EndedLockTicket past) {
        var still = new ArrayList<LockHold>();
        if (past.state() != LockTicketState.GRANTED) {
            return still;
        }
        for (var grant : past.grants()) {
            var lock = locks.get(grant.lock());
            var hold = lock == null ? null : lock.holdOf(past.owner());
            if (hold != null && isOf(past, grant, hold)) {
                still.add(hold);
            }
        }
        return still;
    }

    /** Token and owner are not enough: the owner may have released the lock and acquired it again in the same epoch. */
    private static boolean isOf(EndedLockTicket past, Grant grant, LockHold hold) {
        return past.conversion() ? hold.token.equals(grant.token()) : hold.sequence == past.grantedAt();
    }

    /** Adds a waiter to the queues of its locks. This is the only method that does so. */
    void add(LockWaiter waiter) {
        for (var lockRequest : waiter.wants()) {
            ensure(lockRequest.lock()).add(waiter);
        }
        tickets.add(waiter);
        sessionIndex.addWait(waiter.owner().session(), waiter.ticket(), waiter.newLocks());
    }

    private void remove(LockWaiter waiter) {
        for (var lockRequest : waiter.wants()) {
            named(lockRequest.lock()).remove(waiter);
        }
        tickets.remove(waiter);
        sessionIndex.removeWait(waiter.owner().session(), waiter.ticket(), waiter.newLocks());
    }

    /** Ends a wait without a grant. This is the only method that does so. */
    void endWait(LockWaiter waiter, LockTicketState state, long deadlock, List<Event> events) {
        remove(waiter);
        tickets.end(EndedLockTicket.of(waiter, state, deadlock));
        for (var lockRequest : waiter.wants()) {
            events.add(new LockEvent.WaitEnded(waiter.ticket(), lockRequest.lock(), waiter.owner(), state));
        }
    }

    /** Promotes the waiters of the locks of a wait that ended. */
    void promoteAll(Stamp at, List<LockRequest> lockRequests, List<Event> events) {
        for (var lockRequest : lockRequests) {
            promote(at, lockRequest.lock(), events);
        }
    }

    void promoteAll(Stamp at, SortedSet<LockName> names, List<Event> events) {
        for (var name : names) {
            promote(at, name, events);
        }
    }

    /**
     * Grants the lock, in order, to each waiter that conflicts with no holder and no earlier waiter. This is the only
     * method that does so. Removes the lock if it is idle afterwards.
     */
    void promote(Stamp at, LockName name, List<Event> events) {
        var lock = locks.get(name);
        if (lock == null) {
            return;
        }
        for (var next = lock.next(this::admitsElsewhere); next != null; next = lock.next(this::admitsElsewhere)) {
            grantWaiter(at, next, events);
        }
        if (lock.isIdle()) {
            locks.remove(name);
            textBytes -= HeapSize.of(name.value());
        }
    }

    private boolean admitsElsewhere(LockWaiter waiter, Lock but) {
        for (var lockRequest : waiter.wants()) {
            if (!lockRequest.lock().equals(but.name)
                    && !named(lockRequest.lock()).admits(waiter)) {
                return false;
            }
        }
        return true;
    }

    private void grantWaiter(Stamp at, LockWaiter waiter, List<Event> events) {
        remove(waiter);
        boolean mustClaim = waiter.options().claimMillis() > 0 && !waiter.conversion();
        var grants = new ArrayList<Grant>(waiter.wants().size());
        for (var lockRequest : waiter.wants()) {
            var hold = grantWaiter(at, waiter, lockRequest, mustClaim ? waiter.ticket() : null);
            grants.add(hold.grant());
            events.add(new LockEvent.GrantedToWaiter(waiter.ticket(), lockRequest.lock(), waiter.owner(), hold.token));
        }
        var granted = EndedLockTicket.granted(waiter, grants, at.sequence());
        if (mustClaim) {
            tickets.awaitClaim(new LockTicketTable.Unclaimed(
                    granted, at.millis() + waiter.options().claimMillis()));
        } else {
            tickets.end(granted);
        }
    }

    private LockHold grantWaiter(Stamp at, LockWaiter waiter, LockRequest lockRequest, @Nullable TicketId unclaimed) {
        if (waiter.conversion()) {
            var hold = held(new LockHold.Key(lockRequest.lock(), waiter.owner()));
            convert(at, hold, lockRequest.mode());
            return hold;
        }
        return grant(at, named(lockRequest.lock()), waiter.owner(), lockRequest.mode(), waiter.options(), unclaimed);
    }

    /** Ends all waits and holds of the session; returns the locks whose waiters the caller has to promote. */
    SortedSet<LockName> drop(Stamp at, SessionId session, List<Event> events) {
        var touched = new TreeSet<LockName>();
        for (var ticket : List.copyOf(sessionIndex.waits(session))) {
            var waiter = waiting(ticket);
            endWait(waiter, LockTicketState.SESSION_ENDED, 0, events);
            waiter.wants().forEach(lockRequest -> touched.add(lockRequest.lock()));
        }
        for (var hold : List.copyOf(sessionIndex.holds(session).values())) {
            lose(at, hold, LockEvent.Cause.SESSION_ENDED, 0, events);
            touched.add(hold.lock.name);
        }
        return touched;
    }
}
