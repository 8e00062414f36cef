package io.holdfast.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockCommand.Claim;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockCommand.Extend;
import io.holdfast.lock.LockCommand.ExtendMinHold;
import io.holdfast.lock.LockCommand.ForceRelease;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockCommand.RequestRevoke;
import io.holdfast.lock.LockMove.Which;
import io.holdfast.testing.Rows;
import java.util.ArrayDeque;
import java.util.List;

/** Applies each operation to both the state machine and {@link NaiveLocks}, and compares the outcomes. */
final class LockRun {

    /**
     * The number of tickets compared after each step, rotating from newest to oldest. Comparing all of them would
     * dominate the run time.
     */
    private static final int TICKETS_COMPARED = 4;

    private final NaiveLocks naive = new NaiveLocks();
    private final LockInvariants invariants = new LockInvariants();
    private LockMachine machine = machine();
    private long sequence;
    private long now;

    private static LockMachine machine() {
        var machine = new LockMachine();
        machine.setSessionOptions(LockMove::lockDelayMillis);
        return machine;
    }

    static void play(List<LockMove> moves) {
        var run = new LockRun();
        moves.forEach(run::play);
    }

    private void play(LockMove move) {
        switch (move) {
            case LockMove.AcquireMove ask -> compare(new Acquire(ask.wants(), ask.owner(), ask.options()));
            case LockMove.ConvertMove turn ->
                compare(new Convert(
                        new HoldRef(turn.lock(), token(turn.lock(), turn.token())),
                        turn.owner().session(),
                        turn.named() ? turn.owner().name() : null,
                        turn.to(),
                        turn.options()));
            case LockMove.ClaimMove fetch -> compare(new Claim(ticket(fetch.back()), fetch.session()));
            case LockMove.RevokeMove demand ->
                compare(new RequestRevoke(demand.lock(), "in the way", demand.graceMillis(), demand.force()));
            case LockMove.ForceReleaseMove take ->
                compare(new ForceRelease(
                        take.lock(),
                        take.token() == null ? null : token(take.lock(), take.token()),
                        take.owner(),
                        "in the way",
                        "somebody",
                        take.delayMillis()));
            case LockMove.ReleaseAllMove back ->
                compare(new Release(
                        back.locks().stream()
                                .map(lock -> new HoldRef(lock, token(lock, back.token())))
                                .toList(),
                        back.owner().session(),
                        back.owner().name(),
                        1));
            case LockMove.ReleaseMove back ->
                compare(new Release(
                        back.lock(),
                        back.owner().session(),
                        back.named() ? back.owner().name() : null,
                        token(back.lock(), back.token()),
                        back.count()));
            case LockMove.ExtendMove lengthen -> {
                var extend = new Extend(
                        lengthen.lock(),
                        lengthen.owner().session(),
                        lengthen.named() ? lengthen.owner().name() : null,
                        token(lengthen.lock(), lengthen.token()),
                        lengthen.leaseMillis());
                compare(lengthen.minHoldMillis() == 0 ? extend : new ExtendMinHold(extend, lengthen.minHoldMillis()));
            }
            case LockMove.CancelMove leave -> compare(new Cancel(ticket(leave.back()), leave.session()));
            case LockMove.EndSession end -> {
                var at = next();
                compare(at, naive.sessionEnded(at, end.session()), machine.sessionEnded(at, end.session()));
            }
            case LockMove.Pass pass -> {
                now += pass.millis();
                var at = next();
                compare(at, naive.timePassed(at), machine.timePassed(at));
            }
            case LockMove.Reload _ -> reload();
        }
        compareViews();
    }

    private Stamp next() {
        return new Stamp(++sequence, now);
    }

    private FencingToken token(LockName lock, Which which) {
        long current = naive.currentToken(lock);
        return new FencingToken(
                switch (which) {
                    case CURRENT -> current;
                    case STALE -> current - 1;
                    case MADE_UP -> sequence + 100;
                });
    }

    private TicketId ticket(int back) {
        var tickets = naive.tickets();
        return back < tickets.size() ? tickets.get(tickets.size() - 1 - back) : new TicketId(0);
    }

    private void compare(LockCommand command) {
        var at = next();
        long found = machine.deadlockCount();
        var actual = machine.apply(at, command);
        var verdicts = new ArrayDeque<Deadlock>();
        machine.queries().deadlocks().reversed().stream()
                .filter(deadlock -> deadlock.number() > found)
                .forEach(verdicts::add);
        var expected = naive.apply(at, command, verdicts);
        same(List.of(), List.copyOf(verdicts), "deadlocks that were none");
        same(expected, actual, command);
        same(false, naive.hasDeadlock(), "INV-6: a deadlock is left");
        checkInvariants(at, actual);
        for (var event : actual.events()) {
            if (event instanceof LockEvent.VictimSessionEnded given) {
                var end = next();
                compare(end, naive.sessionEnded(end, given.session()), machine.sessionEnded(end, given.session()));
            }
        }
    }

    private void compare(Stamp at, List<Event> expected, List<Event> actual) {
        same(expected, actual, "events");
        checkInvariants(at, new CommandOutcome<>(new LockResult.Released(0), actual));
    }

    private void checkInvariants(Stamp at, CommandOutcome<LockResult> step) {
        invariants.check(
                at,
                step,
                LockMove.LOCKS.stream().map(machine.queries()::inspect).toList());
    }

    private void reload() {
        var rows = new Rows();
        machine.save(rows);
        machine = machine();
        machine.load(rows.source(), LockPrimitive.LOCKS.snapshotVersion());
        var again = new Rows();
        machine.save(again);
        same(rows, again, "rows");
    }

    private void compareViews() {
        var queries = machine.queries();
        for (var lock : LockMove.LOCKS) {
            same(naive.inspect(lock), queries.inspect(lock), lock);
        }
        for (int back = 0; back < TICKETS_COMPARED; back++) {
            var ticket = ticket((int) (back + sequence % 3 * TICKETS_COMPARED));
            same(naive.ticket(ticket), queries.ticket(ticket), ticket);
        }
        for (var session : LockMove.SESSIONS) {
            var holds = naive.holdsOf(session);
            var waits = naive.waitsOf(session);
            same(holds, queries.holdsOf(session), session);
            same(
                    waits,
                    queries.waitsOf(session).stream()
                            .map(LockTicketView::ticket)
                            .toList(),
                    session);
            same(!holds.isEmpty() || !waits.isEmpty(), machine.uses(session), session);
        }
        same(naive.nextDeadline(), machine.nextDeadline(), "next deadline");
        same(naive.holdCount(), machine.holdCount(), "holds");
        same(naive.waiterCount(), machine.waiterCount(), "waiters");
        same(naive.lockCount(), machine.lockCount(), "locks");
    }

    /** Asserts equality. For speed, the failure message is built only if the values differ. */
    private static void same(Object expected, Object actual, Object what) {
        if (expected == null ? actual != null : !expected.equals(actual)) {
            assertThat(actual).as("%s", what).isEqualTo(expected);
        }
    }
}
