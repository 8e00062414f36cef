package io.holdfast.simulation;

import io.holdfast.core.Command;
import io.holdfast.core.FencingToken;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Owner;
import io.holdfast.core.Rejection.SessionGone;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.lock.AcquireOptions;
import io.holdfast.lock.HoldRef;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockCommand.Claim;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockCommand.Extend;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockQueries;
import io.holdfast.lock.LockRequest;
import io.holdfast.lock.LockResult.Converted;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.GrantedAll;
import io.holdfast.lock.LockResult.Waiting;
import io.holdfast.lock.LockTicketState;
import io.holdfast.session.SessionCommand.EndSession;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.session.SessionResult.Opened;
import io.holdfast.testing.SeededRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A client: it has one request in flight at a time, each under a new idempotency key, and remembers the results. */
final class SimulatedClient {

    static final List<LockName> LOCKS = List.of(new LockName("a"), new LockName("b"), new LockName("c"));

    private static final List<String> OWNERS = List.of("", "x");
    private static final long TTL_MILLIS_MIN = 2_000;
    private static final long TTL_MILLIS_MAX = 8_000;
    private static final long MILLIS_MAX = 10_000;
    /** The client stops retrying after this time, well before the stored result expires. */
    private static final long TIMEOUT_MILLIS = 60_000;

    private static final int MINTED_MAX = 8;

    private record Asked(IdempotencyKey key, Command command, boolean implicit, long sinceMillis) {}

    private record KnownHold(LockName lock, Owner owner, FencingToken token) {}

    private final String name;
    private final Supplier<SessionId> mint;
    private final List<KnownHold> holds = new ArrayList<>();
    private final List<TicketId> tickets = new ArrayList<>();
    /** Implicit sessions of requests for semaphores and elections; most of them were never opened. */
    private final ArrayDeque<SessionId> minted = new ArrayDeque<>();

    private @Nullable SessionId session;
    private @Nullable Asked asked;
    private @Nullable Asked answered;
    private int count;

    SimulatedClient(String name, Supplier<SessionId> mint) {
        this.name = name;
        this.mint = mint;
    }

    @Nullable
    SessionId session() {
        return session;
    }

    /** A new request, or null while the last one is in flight. */
    @Nullable
    Request ask(SeededRandom dice, ReplicaQueries questions, long now) {
        if (asked != null && now - asked.sinceMillis() < TIMEOUT_MILLIS) {
            return null;
        }
        if (dice.percent(70)) {
            poll(questions.locks());
        }
        boolean implicit = session == null ? dice.percent(60) : dice.percent(20);
        var key = new IdempotencyKey(name, "k" + count++);
        asked = new Asked(key, nextCommand(dice, questions, implicit), implicit, now);
        return request(asked);
    }

    /** Retries the request in flight, or the last completed request if there is none. */
    @Nullable
    Request repeat(long now) {
        var again = asked != null ? asked : answered;
        return again == null || now - again.sinceMillis() >= TIMEOUT_MILLIS ? null : request(again);
    }

    /** Returns a different request that reuses an earlier idempotency key. */
    @Nullable
    Request misuse(long now) {
        return answered == null || session == null || now - answered.sinceMillis() >= TIMEOUT_MILLIS
                ? null
                : new Request(answered.key(), -1, null, new EndSession(session));
    }

    /**
     * Each retry gets a new implicit session id, as it would on another node; the request's fingerprint is unchanged.
     */
    private Request request(Asked what) {
        long fingerprint = what.key().key().hashCode();
        if (what.implicit()) {
            var implicitSession = new ImplicitSession(mint.get(), name, TTL_MILLIS_MAX);
            var command = of(what.command(), implicitSession);
            if (command != null) {
                return new Request(what.key(), fingerprint, implicitSession, command);
            }
        }
        return new Request(what.key(), fingerprint, null, what.command());
    }

    /** Rebinds the command to the implicit session; returns null if the command does not support one. */
    private @Nullable Command of(Command command, ImplicitSession implicitSession) {
        if (command instanceof Acquire acquire) {
            var owner = new Owner(implicitSession.session(), acquire.owner().name());
            return new Acquire(acquire.wants(), owner, acquire.options());
        }
        var other = OtherRequests.of(command, implicitSession);
        if (other != null) {
            minted.addLast(implicitSession.session());
            if (minted.size() > MINTED_MAX) {
                minted.removeFirst();
            }
        }
        return other;
    }

    private Command nextCommand(SeededRandom dice, ReplicaQueries questions, boolean implicit) {
        boolean aboutLocks = dice.percent(60) || (session == null && !implicit);
        if (aboutLocks) {
            return nextLockCommand(dice, questions.locks(), implicit);
        }
        var mine = new ArrayList<>(minted);
        if (session != null) {
            mine.add(session);
        }
        return new OtherRequests(dice, questions, mine).draw(session == null ? mint.get() : session);
    }

    private Command nextLockCommand(SeededRandom dice, LockQueries locks, boolean implicit) {
        int roll = dice.below(100);
        if (!holds.isEmpty() && roll < 35) {
            var hold = dice.pick(holds);
            var token = dice.percent(85)
                    ? hold.token()
                    : new FencingToken(hold.token().value() - 1);
            var owner = dice.percent(50) ? hold.owner().name() : null;
            return new Release(hold.lock(), hold.owner().session(), owner, token, 1 + dice.below(2));
        }
        if (!holds.isEmpty() && roll < 39) {
            var hold = dice.pick(holds);
            return new Convert(
                    new HoldRef(hold.lock(), hold.token()),
                    hold.owner().session(),
                    hold.owner().name(),
                    dice.pick(List.of(LockMode.values())),
                    acquireOptions(dice));
        }
        if (!tickets.isEmpty() && roll < 70) {
            var ticket = locks.ticket(dice.pick(tickets));
            if (ticket != null && ticket.state() == LockTicketState.GRANTED && !ticket.isClaimed()) {
                return new Claim(ticket.ticket(), ticket.owner().session());
            }
        }
        if (!holds.isEmpty() && roll < 44) {
            var hold = dice.pick(holds);
            long lease = dice.between(1, MILLIS_MAX);
            return new Extend(hold.lock(), hold.owner().session(), hold.owner().name(), hold.token(), lease);
        }
        if (!tickets.isEmpty() && roll < 50) {
            var ticket = locks.ticket(dice.pick(tickets));
            if (ticket != null) {
                return new Cancel(ticket.ticket(), ticket.owner().session());
            }
        }
        if (session != null && roll > 96) {
            return new EndSession(session);
        }
        if (session == null && !implicit) {
            var metadata = Map.of("host", "h-" + name, "pid", String.valueOf(count));
            long ttlMillis = dice.between(TTL_MILLIS_MIN, TTL_MILLIS_MAX);
            long lockDelayMillis = dice.percent(70) ? 0 : dice.between(1, MILLIS_MAX);
            return new OpenSession(mint.get(), name, ttlMillis, lockDelayMillis, metadata);
        }
        var owner = new Owner(session == null ? mint.get() : session, dice.pick(OWNERS));
        return new Acquire(wants(dice), owner, acquireOptions(dice));
    }

    private static List<LockRequest> wants(SeededRandom dice) {
        var lockRequests = new ArrayList<LockRequest>();
        for (var lock : LOCKS) {
            if (dice.percent(40)) {
                lockRequests.add(new LockRequest(lock, mode(dice)));
            }
        }
        return lockRequests.isEmpty() || dice.percent(70)
                ? List.of(new LockRequest(dice.pick(LOCKS), mode(dice)))
                : lockRequests;
    }

    private static LockMode mode(SeededRandom dice) {
        return dice.percent(45) ? LockMode.S : dice.percent(20) ? LockMode.U : LockMode.X;
    }

    private static AcquireOptions acquireOptions(SeededRandom dice) {
        return new AcquireOptions(
                dice.percent(25) ? 0 : dice.between(1, MILLIS_MAX),
                dice.percent(50) ? 0 : dice.between(1, MILLIS_MAX),
                dice.percent(85) ? 0 : dice.between(1, MILLIS_MAX),
                dice.percent(80) ? AcquireOptions.DELAY_OF_THE_SESSION : dice.between(0, MILLIS_MAX),
                dice.percent(50) ? 0 : dice.between(1, MILLIS_MAX),
                dice.percent(75) ? AcquireOptions.Strategy.RESERVE : AcquireOptions.Strategy.SKIP,
                dice.below(3) - 1,
                dice.percent(80) ? AcquireOptions.VictimPolicy.YOUNGEST : AcquireOptions.VictimPolicy.SELF,
                dice.percent(90) ? AcquireOptions.OnDeadlock.FAIL_WAIT : AcquireOptions.OnDeadlock.END_SESSION,
                "");
    }

    /** Polls the tickets, and remembers the holds that were granted. */
    private void poll(LockQueries locks) {
        for (var ticket : List.copyOf(tickets)) {
            var view = locks.ticket(ticket);
            boolean open = view != null
                    && (view.state() == LockTicketState.WAITING
                            || (view.state() == LockTicketState.GRANTED && !view.isClaimed() && view.hold() != null));
            if (open) {
                continue;
            }
            tickets.remove(ticket);
            if (view != null && view.state() == LockTicketState.GRANTED) {
                view.grants().forEach(grant -> holds.add(new KnownHold(grant.lock(), view.owner(), grant.token())));
            }
        }
    }

    /** Receives the result of a request; ignores it if the request is no longer in flight. */
    void hear(IdempotencyKey key, Result result) {
        if (asked == null || !asked.key().equals(key)) {
            return;
        }
        var command = asked.command();
        answered = asked;
        asked = null;
        switch (result) {
            case Opened opened -> session = opened.session();
            case Granted granted -> holds.add(new KnownHold(granted.lock(), granted.owner(), granted.token()));
            case GrantedAll granted ->
                granted.grants()
                        .forEach(grant -> holds.add(new KnownHold(grant.lock(), granted.owner(), grant.token())));
            case Converted converted ->
                holds.add(new KnownHold(converted.lock(), converted.owner(), converted.token()));
            case Waiting waiting -> tickets.add(waiting.ticket());
            case SessionGone gone -> forget(gone.session());
            default -> forgetEnded(command);
        }
    }

    private void forget(SessionId gone) {
        holds.removeIf(hold -> hold.owner().session().equals(gone));
        minted.remove(gone);
        if (gone.equals(session)) {
            session = null;
        }
    }

    private void forgetEnded(Command command) {
        switch (command) {
            case Release release ->
                holds.removeIf(hold ->
                        hold.token().equals(release.holdRefs().getFirst().token()));
            case Cancel cancel -> tickets.remove(cancel.ticket());
            case EndSession end -> forget(end.session());
            default -> {}
        }
    }
}
