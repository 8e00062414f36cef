package io.holdfast.lock;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockCommand.Extend;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.Waiting;
import io.holdfast.testing.Rows;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A lock state machine with a clock that the test controls, and sessions and owners to use with it. */
final class LockFixture {

    static final Owner ALICE = owner(1, "alice");
    static final Owner BOB = owner(2, "bob");
    static final Owner CAROL = owner(3, "carol");
    static final Owner DAVE = owner(4, "dave");
    /** A second owner in Alice's session. */
    static final Owner ALICES_CAT = new Owner(ALICE.session(), "cat");

    static final LockName PRINTER = new LockName("printer");
    static final LockName SCANNER = new LockName("scanner");

    static final long A_MINUTE = 60_000;

    private final Map<SessionId, Long> lockDelays = new TreeMap<>();
    private LockMachine machine = newMachine();
    private long sequence;
    private long now;

    private LockMachine newMachine() {
        var made = new LockMachine();
        made.setSessionOptions(session -> lockDelays.getOrDefault(session, 0L));
        return made;
    }

    /** Sets the lock-delay of the owner's session. */
    void openedWith(Owner owner, long lockDelayMillis) {
        lockDelays.put(owner.session(), lockDelayMillis);
    }

    static Owner owner(long session, String name) {
        return new Owner(new SessionId(0, session), name);
    }

    LockMachine machine() {
        return machine;
    }

    LockQueries queries() {
        return machine.queries();
    }

    long now() {
        return now;
    }

    /** Returns the last step's sequence number, which is also the token or ticket id that the step issued. */
    long sequence() {
        return sequence;
    }

    /** Applies a command as the next step, and leaves out the events that only repeat its result. */
    CommandOutcome<LockResult> apply(LockCommand command) {
        var commandOutcome = machine.apply(next(), command);
        return new CommandOutcome<>(
                commandOutcome.result(),
                commandOutcome.events().stream()
                        .filter(event -> !(event instanceof LockEvent.Acquired
                                || event instanceof LockEvent.Converted
                                || event instanceof LockEvent.Released))
                        .toList());
    }

    LockResult ask(LockCommand command) {
        return apply(command).result();
    }

    private Stamp next() {
        return new Stamp(++sequence, now);
    }

    /** Acquires a lock without a lease, and waits for up to a minute. */
    LockResult acquire(Owner owner, LockName lock, LockMode mode) {
        return ask(new Acquire(lock, owner, mode, A_MINUTE, 0));
    }

    LockResult acquireLeased(Owner owner, LockName lock, long leaseMillis) {
        return ask(new Acquire(lock, owner, LockMode.X, A_MINUTE, leaseMillis));
    }

    /** Acquires a lock without waiting. */
    LockResult attempt(Owner owner, LockName lock, LockMode mode) {
        return ask(new Acquire(lock, owner, mode, 0, 0));
    }

    FencingToken granted(Owner owner, LockName lock, LockMode mode) {
        return ((Granted) acquire(owner, lock, mode)).token();
    }

    TicketId queued(Owner owner, LockName lock, LockMode mode) {
        return ((Waiting) acquire(owner, lock, mode)).ticket();
    }

    CommandOutcome<LockResult> release(Owner owner, LockName lock, FencingToken token) {
        return apply(new Release(lock, owner.session(), owner.name(), token, 1));
    }

    LockResult extend(Owner owner, LockName lock, FencingToken token, long leaseMillis) {
        return ask(new Extend(lock, owner.session(), owner.name(), token, leaseMillis));
    }

    CommandOutcome<LockResult> cancel(Owner owner, TicketId ticket) {
        return apply(new Cancel(ticket, owner.session()));
    }

    List<Event> endSession(Owner owner) {
        return machine.sessionEnded(next(), owner.session());
    }

    /** Advances the clock, and then handles all deadlines that have expired. */
    List<Event> pass(long millis) {
        now += millis;
        return machine.timePassed(next());
    }

    /** Saves a snapshot and continues with a machine that was loaded from it. */
    void reload() {
        var rows = new Rows();
        machine.save(rows);
        machine = newMachine();
        machine.load(rows.source(), LockPrimitive.LOCKS.snapshotVersion());
    }

    Rows rows() {
        var rows = new Rows();
        machine.save(rows);
        return rows;
    }

    List<Owner> holders(LockName lock) {
        return queries().inspect(lock).holders().stream().map(LockHolder::owner).toList();
    }

    List<Owner> waiters(LockName lock) {
        return queries().inspect(lock).waiters().stream().map(LockWaiter::owner).toList();
    }
}
