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
import io.holdfast.lock.LockCommand.Claim;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockCommand.Extend;
import io.holdfast.lock.LockCommand.ExtendMinHold;
import io.holdfast.lock.LockCommand.ForceRelease;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockCommand.RequestRevoke;
import io.holdfast.lock.LockEvent.Cause;
import io.holdfast.lock.LockQueries.HeldLock;
import io.holdfast.lock.LockResult.Reason;
import io.holdfast.lock.LockResult.Refused;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A naive second implementation of locks for {@link LockModelTest}: it keeps lists, and scans them for every decision.
 * It shares only the types of commands and results with the state machine, and has no limits. It takes the victim of a
 * deadlock from the machine, and checks that there was a deadlock, that the machine's record of it is right, and that
 * none is left.
 */
final class NaiveLocks {

    private static final long NEVER = Long.MAX_VALUE;

    private static final class NaiveHold {
        private final LockName lock;
        private final Owner owner;
        private final long sequence;
        private final long since;
        private long minUntil;
        private final long delay;
        private final String comment;
        private LockMode mode;
        private long token;
        private int count = 1;
        private long until;
        private long unclaimed;
        private @Nullable Revocation revocation;

        private NaiveHold(
                Stamp at,
                LockName lock,
                Owner owner,
                LockMode mode,
                long token,
                AcquireOptions acquireOptions,
                long unclaimed) {
            this.lock = lock;
            this.owner = owner;
            this.sequence = at.sequence();
            this.since = at.millis();
            this.minUntil = acquireOptions.minHoldMillis() > 0 ? at.millis() + acquireOptions.minHoldMillis() : 0;
            this.delay = acquireOptions.delayMillis() >= 0
                    ? acquireOptions.delayMillis()
                    : LockMove.lockDelayMillis(owner.session());
            this.comment = acquireOptions.comment();
            this.mode = mode;
            this.token = token;
            this.until = acquireOptions.leaseMillis() > 0 ? at.millis() + acquireOptions.leaseMillis() : NEVER;
            this.unclaimed = unclaimed;
        }

        private LockHolder view() {
            return new LockHolder(
                    owner, mode, new FencingToken(token), count, since, until, comment, unclaimed == 0, revocation);
        }

        private Grant grant() {
            return new Grant(lock, mode, new FencingToken(token));
        }

        private long leaseMillis(Stamp at) {
            return until == NEVER ? 0 : until - at.millis();
        }
    }

    private static final class Past {
        private final LockWaiter waiter;
        private final List<Grant> grants;
        private final long deadlock;
        private LockTicketState state;
        private long claimUntil;
        private long grantedAt;

        private Past(LockWaiter waiter, List<Grant> grants, LockTicketState state, long deadlock) {
            this.waiter = waiter;
            this.grants = grants;
            this.state = state;
            this.deadlock = deadlock;
        }
    }

    /** A lock-delay or minimum hold: the lock counts as held in that mode. */
    private record LockDelay(LockName lock, LockMode mode, long until) {}

    /** An edge of the wait-for graph. */
    private record Edge(Owner from, Owner to) {}

    private record VictimRecord(Owner owner, long born, int times, long at) {}

    private final List<NaiveHold> holds = new ArrayList<>();
    private final List<LockWaiter> queued = new ArrayList<>();
    private final Map<TicketId, Past> pasts = new HashMap<>();
    private final List<Past> unclaimed = new ArrayList<>();
    private final List<LockDelay> lockDelays = new ArrayList<>();
    private final List<TicketId> tickets = new ArrayList<>();
    private final List<VictimRecord> defeats = new ArrayList<>();
    private final TreeSet<LockName> touched = new TreeSet<>();

    /**
     * @param verdicts the deadlocks that the machine found in this step, in order; those that are confirmed are removed
     */
    CommandOutcome<LockResult> apply(Stamp at, LockCommand command, Deque<Deadlock> verdicts) {
        var events = new ArrayList<Event>();
        var result = switch (command) {
            case Acquire acquire -> acquire(at, acquire, verdicts, events);
            case Convert convert -> convert(at, convert, verdicts, events);
            case Release release -> release(at, release, events);
            case Extend extend -> extend(at, extend, 0);
            case ExtendMinHold longer -> extend(at, longer.extension(), longer.minHoldMillis());
            case Cancel cancel -> cancel(at, cancel, events);
            case Claim claim -> claim(at, claim);
            case RequestRevoke revoke -> requestRevoke(at, revoke, events);
            case ForceRelease force -> forceRelease(at, force, events);
        };
        promote(at, events);
        return new CommandOutcome<>(result, events);
    }

    private LockResult acquire(Stamp at, Acquire asked, Deque<Deadlock> verdicts, List<Event> events) {
        for (var lockRequest : asked.wants()) {
            var mine = hold(lockRequest.lock(), asked.owner());
            if (mine != null) {
                return asked.wants().size() > 1
                        ? new Refused(Reason.ALREADY_HELD, lockRequest.lock())
                        : again(at, mine, lockRequest.mode(), asked.options());
            }
        }
        var waiting = requestOf(asked.owner());
        if (waiting != null) {
            return new LockResult.Busy(waiting.ticket());
        }
        for (var lockRequest : asked.wants()) {
            if (isBlocked(lockRequest.lock(), lockRequest.mode(), null, queueOf(lockRequest.lock()))) {
                return asked.options().waitMillis() == 0
                        ? held(at, lockRequest)
                        : stand(at, asked.owner(), asked.wants(), false, asked.options(), verdicts, events);
            }
        }
        var granted = new ArrayList<NaiveHold>();
        for (var lockRequest : asked.wants()) {
            var hold = grant(at, lockRequest, asked.owner(), asked.options(), 0);
            granted.add(hold);
            events.add(new LockEvent.Acquired(hold.lock, hold.owner, hold.mode, new FencingToken(hold.token)));
        }
        return granted(at, granted);
    }

    private LockResult again(Stamp at, NaiveHold mine, LockMode mode, AcquireOptions acquireOptions) {
        boolean enough = mine.mode == mode || mine.mode == LockMode.X || mode == LockMode.S;
        if (!enough) {
            return new Refused(Reason.WEAKER_MODE);
        }
        seen(mine);
        mine.count++;
        if (mine.until != NEVER && acquireOptions.leaseMillis() > 0) {
            mine.until = Math.max(mine.until, at.millis() + acquireOptions.leaseMillis());
        }
        return granted(at, List.of(mine));
    }

    private static LockResult granted(Stamp at, List<NaiveHold> holds) {
        var first = holds.getFirst();
        return holds.size() == 1
                ? new LockResult.Granted(
                        first.lock,
                        first.owner,
                        first.mode,
                        new FencingToken(first.token),
                        first.count,
                        first.leaseMillis(at))
                : new LockResult.GrantedAll(
                        first.owner, holds.stream().map(NaiveHold::grant).toList(), first.leaseMillis(at));
    }

    private LockResult held(Stamp at, LockRequest lockRequest) {
        long shut = lockDelays.stream()
                .filter(one -> one.lock.equals(lockRequest.lock()) && conflict(one.mode, lockRequest.mode()))
                .mapToLong(LockDelay::until)
                .max()
                .orElse(0);
        return new LockResult.LockUnavailable(
                lockRequest.lock(),
                holdsOn(lockRequest.lock()).size(),
                queueOf(lockRequest.lock()).size(),
                Math.max(0, shut - at.millis()));
    }

    private LockResult stand(
            Stamp at,
            Owner owner,
            List<LockRequest> lockRequests,
            boolean conversion,
            AcquireOptions acquireOptions,
            Deque<Deadlock> verdicts,
            List<Event> events) {
        var waiter = new LockWaiter(
                new TicketId(at.sequence()),
                owner,
                lockRequests,
                conversion,
                at.millis(),
                at.millis() + acquireOptions.waitMillis(),
                acquireOptions);
        queued.add(waiter);
        tickets.add(waiter.ticket());
        while (queued.contains(waiter) && waitsForItself(owner)) {
            var verdict = verdicts.pollFirst();
            if (verdict == null) {
                throw new AssertionError("a deadlock was not found: " + edges());
            }
            giveUp(at, waiter, verdict, events);
        }
        if (queued.contains(waiter)) {
            return new LockResult.Waiting(waiter.ticket());
        }
        var past = past(waiter.ticket());
        if (past.state == LockTicketState.DEADLOCKED) {
            return new LockResult.Deadlocked(waiter.ticket(), past.deadlock);
        }
        claimed(past);
        var mine = gripsOf(past);
        mine.forEach(hold -> hold.unclaimed = 0);
        return conversion ? converted(at, mine.getFirst()) : granted(at, mine);
    }

    private void giveUp(Stamp at, LockWaiter closing, Deadlock verdict, List<Event> events) {
        checkCycle(closing, verdict);
        var victim = requestOf(verdict.victim());
        boolean self = closing.options().victimPolicy() == AcquireOptions.VictimPolicy.SELF;
        claim(victim != null && victim.ticket().equals(verdict.ticket()), "the victim does not wait", verdict);
        claim(victim.equals(self ? closing : weakest(at, verdict)), "another should be the victim", verdict);
        var held = holds.stream()
                .filter(hold -> hold.owner.equals(verdict.victim()))
                .sorted(BY_KEY)
                .map(NaiveHold::grant)
                .toList();
        claim(verdict.heldByVictim().equals(held), "the victim holds something else", verdict);
        defeated(at, victim, verdict);
        events.addAll(end(victim, LockTicketState.DEADLOCKED, verdict.number()));
        events.add(new LockEvent.DeadlockBroken(victim.wants().getFirst().lock(), victim.owner(), verdict.number()));
        if (victim.options().onDeadlock() == AcquireOptions.OnDeadlock.END_SESSION) {
            events.add(new LockEvent.VictimSessionEnded(victim.owner()));
        }
        promote(at, events);
    }

    /**
     * Checks that the cycle begins and ends with the owner that closed it, that each edge exists, and that no owner is
     * in it twice.
     */
    private void checkCycle(LockWaiter closing, Deadlock verdict) {
        var cycle = verdict.cycle();
        var edges = edges();
        var owners = new ArrayList<Owner>();
        for (int i = 0; i < cycle.size(); i++) {
            var link = cycle.get(i);
            claim(link.next().equals(cycle.get((i + 1) % cycle.size()).owner()), "the cycle has a gap", verdict);
            claim(edges.contains(new Edge(link.owner(), link.next())), "there is no such wait", verdict);
            claim(!owners.contains(link.owner()), "the cycle has a loop", verdict);
            owners.add(link.owner());
        }
        claim(cycle.getFirst().owner().equals(closing.owner()), "another closed the cycle", verdict);
        claim(verdict.closedBy().equals(closing.owner()), "another closed the cycle", verdict);
    }

    private LockWaiter weakest(Stamp at, Deadlock verdict) {
        LockWaiter weakest = null;
        for (var link : verdict.cycle()) {
            var waiter = requestOf(link.owner());
            if (weakest == null || isWeaker(at, waiter, weakest)) {
                weakest = waiter;
            }
        }
        return weakest;
    }

    private boolean isWeaker(Stamp at, LockWaiter one, LockWaiter other) {
        if (one.options().deadlockPriority() != other.options().deadlockPriority()) {
            return one.options().deadlockPriority() < other.options().deadlockPriority();
        }
        if (born(at, one) != born(at, other)) {
            return born(at, one) > born(at, other);
        }
        long ones =
                holds.stream().filter(hold -> hold.owner.equals(one.owner())).count();
        long others =
                holds.stream().filter(hold -> hold.owner.equals(other.owner())).count();
        return ones != others
                ? ones < others
                : one.ticket().value() > other.ticket().value();
    }

    private long born(Stamp at, LockWaiter waiter) {
        long born = waiter.ticket().value();
        for (var hold : holds) {
            if (hold.owner.equals(waiter.owner())) {
                born = Math.min(born, hold.sequence);
            }
        }
        var before = defeatOf(at, waiter.owner());
        return before == null ? born : Math.min(born, before.born);
    }

    private @Nullable VictimRecord defeatOf(Stamp at, Owner owner) {
        for (var defeat : defeats) {
            if (defeat.owner.equals(owner) && at.millis() - defeat.at <= LockLimits.AGE_KEPT_MILLIS) {
                return defeat;
            }
        }
        return null;
    }

    private void defeated(Stamp at, LockWaiter victim, Deadlock verdict) {
        var before = defeatOf(at, victim.owner());
        int times = before == null ? 1 : before.times + 1;
        long born = born(at, victim);
        defeats.removeIf(defeat -> defeat.owner.equals(victim.owner()));
        defeats.add(new VictimRecord(victim.owner(), born, times, at.millis()));
        claim(verdict.retryAfterMillis() == 100L << Math.min(times - 1, 6), "another time to retry", verdict);
    }

    private static void claim(boolean holds, String what, Deadlock verdict) {
        if (!holds) {
            throw new AssertionError(what + ": " + verdict);
        }
    }

    /** All edges of the wait-for graph. */
    private List<Edge> edges() {
        var edges = new ArrayList<Edge>();
        for (var waiter : queued) {
            for (var lockRequest : waiter.wants()) {
                for (var hold : holdsOn(lockRequest.lock())) {
                    if (!hold.owner.equals(waiter.owner()) && conflict(hold.mode, lockRequest.mode())) {
                        edges.add(new Edge(waiter.owner(), hold.owner));
                    }
                }
                for (var earlier : obstacles(before(waiter, lockRequest.lock()))) {
                    if (conflict(earlier.mode(lockRequest.lock()), lockRequest.mode())) {
                        edges.add(new Edge(waiter.owner(), earlier.owner()));
                    }
                }
            }
        }
        return edges;
    }

    private boolean waitsForItself(Owner owner) {
        var edges = edges();
        var reached = new ArrayList<Owner>();
        reached.add(owner);
        for (int i = 0; i < reached.size(); i++) {
            for (var edge : edges) {
                if (edge.from.equals(reached.get(i))) {
                    if (edge.to.equals(owner)) {
                        return true;
                    }
                    if (!reached.contains(edge.to)) {
                        reached.add(edge.to);
                    }
                }
            }
        }
        return false;
    }

    /** Whether the wait-for graph has a cycle. */
    boolean hasDeadlock() {
        var left = edges();
        int before;
        do { // an edge to an owner that is not waiting cannot be part of a cycle
            before = left.size();
            var waiting = left.stream().map(Edge::from).collect(Collectors.toSet());
            left.removeIf(edge -> !waiting.contains(edge.to));
        } while (left.size() < before);
        return !left.isEmpty();
    }

    private static boolean conflict(LockMode one, LockMode other) {
        return switch (one) {
            case S -> other == LockMode.X;
            case U -> other != LockMode.S;
            case X -> true;
        };
    }

    private NaiveHold grant(
            Stamp at, LockRequest lockRequest, Owner owner, AcquireOptions acquireOptions, long unclaimed) {
        long running = currentToken(lockRequest.lock());
        long token = running > 0 ? running : at.sequence();
        var hold = new NaiveHold(at, lockRequest.lock(), owner, lockRequest.mode(), token, acquireOptions, unclaimed);
        holds.add(hold);
        return hold;
    }

    private LockResult convert(Stamp at, Convert asked, Deque<Deadlock> verdicts, List<Event> events) {
        var lock = asked.holdRef().lock();
        var refusal = new ArrayList<Refused>();
        var found = find(List.of(asked.holdRef()), asked.session(), asked.owner(), refusal);
        if (!refusal.isEmpty()) {
            return refusal.getFirst();
        }
        var mine = found.getFirst();
        boolean weaker = mine.mode == asked.to() || mine.mode == LockMode.X || asked.to() == LockMode.S;
        var waiting = requestOf(mine.owner);
        boolean toBeConverted = waiting != null
                && waiting.conversion()
                && waiting.wants().getFirst().lock().equals(lock);
        if (waiting != null && (toBeConverted || !weaker)) {
            return new LockResult.Busy(waiting.ticket());
        }
        seen(mine);
        var conversions = queueOf(lock).stream().filter(LockWaiter::conversion).toList();
        if (weaker || !isBlocked(lock, asked.to(), mine, conversions)) {
            turn(at, mine, asked.to());
            events.add(new LockEvent.Converted(lock, mine.owner, mine.mode, new FencingToken(mine.token)));
            touched.add(lock);
            return converted(at, mine);
        }
        var lockRequest = new LockRequest(lock, asked.to());
        return asked.options().waitMillis() == 0
                ? held(at, lockRequest)
                : stand(at, mine.owner, List.of(lockRequest), true, asked.options(), verdicts, events);
    }

    private static void turn(Stamp at, NaiveHold hold, LockMode to) {
        if (hold.mode != to && (hold.mode == LockMode.X || to == LockMode.X)) {
            hold.token = at.sequence();
        }
        hold.mode = to;
    }

    private static LockResult converted(Stamp at, NaiveHold hold) {
        return new LockResult.Converted(
                hold.lock, hold.owner, hold.mode, new FencingToken(hold.token), hold.count, hold.leaseMillis(at));
    }

    private LockResult release(Stamp at, Release asked, List<Event> events) {
        var refusal = new ArrayList<Refused>();
        var found = find(asked.holdRefs(), asked.session(), asked.owner(), refusal);
        if (!refusal.isEmpty()) {
            return refusal.getFirst();
        }
        int left = 0;
        for (var hold : found) {
            seen(hold);
            hold.count = Math.max(0, hold.count - asked.count());
            left += hold.count;
            if (hold.count == 0) {
                giveBack(at, hold, events);
            }
        }
        return new LockResult.Released(left);
    }

    private LockResult extend(Stamp at, Extend asked, long minHoldMillis) {
        var refusal = new ArrayList<Refused>();
        var found = find(asked.holdRefs(), asked.session(), asked.owner(), refusal);
        if (!refusal.isEmpty()) {
            return refusal.getFirst();
        }
        long until = at.millis() + asked.leaseMillis();
        for (var hold : found) {
            seen(hold);
            hold.until = hold.until == NEVER ? until : Math.max(until, hold.until);
            hold.minUntil = minHoldMillis == 0 ? hold.minUntil : Math.max(hold.minUntil, at.millis() + minHoldMillis);
        }
        long least = found.stream().mapToLong(hold -> hold.until).min().orElseThrow();
        return new LockResult.Extended(least - at.millis());
    }

    private List<NaiveHold> find(
            List<HoldRef> shown, SessionId session, @Nullable String owner, List<Refused> refusal) {
        var found = new ArrayList<NaiveHold>();
        for (var one : shown) {
            var current = holdsOn(one.lock()).stream()
                    .filter(hold -> hold.token == one.token().value())
                    .toList();
            var mine = current.stream()
                    .filter(hold -> hold.owner.session().equals(session))
                    .filter(hold -> owner == null || hold.owner.name().equals(owner))
                    .toList();
            if (mine.size() == 1) {
                found.add(mine.getFirst());
            } else if (refusal.isEmpty()) {
                var reason =
                        current.isEmpty() ? Reason.LOST : mine.isEmpty() ? Reason.NOT_OWNER : Reason.AMBIGUOUS_OWNER;
                refusal.add(new Refused(reason, shown.size() > 1 ? one.lock() : null));
            }
        }
        return found;
    }

    private LockResult cancel(Stamp at, Cancel asked, List<Event> events) {
        for (var waiter : queued) {
            if (waiter.ticket().equals(asked.ticket())) {
                if (!waiter.owner().session().equals(asked.session())) {
                    return new Refused(Reason.NOT_OWNER);
                }
                events.addAll(end(waiter, LockTicketState.CANCELLED, 0));
                return new LockResult.Cancelled(false);
            }
        }
        var past = past(asked.ticket());
        if (past == null) {
            return new Refused(Reason.UNKNOWN_TICKET);
        }
        if (!past.waiter.owner().session().equals(asked.session())) {
            return new Refused(Reason.NOT_OWNER);
        }
        var mine = gripsOf(past);
        if (mine.isEmpty()) {
            return new LockResult.Cancelled(false);
        }
        if (past.waiter.conversion()) {
            return converted(at, mine.getFirst());
        }
        past.state = LockTicketState.CANCELLED;
        claimed(past);
        mine.forEach(hold -> giveBack(at, hold, events));
        return new LockResult.Cancelled(true);
    }

    private LockResult claim(Stamp at, Claim asked) {
        var past = past(asked.ticket());
        if (past == null) {
            boolean waits = queued.stream().anyMatch(waiter -> waiter.ticket().equals(asked.ticket()));
            return new Refused(waits ? Reason.NOT_GRANTED : Reason.UNKNOWN_TICKET);
        }
        if (!past.waiter.owner().session().equals(asked.session())) {
            return new Refused(Reason.NOT_OWNER);
        }
        var mine = gripsOf(past);
        if (mine.size() < past.grants.size()) {
            return new Refused(past.state == LockTicketState.GRANTED ? Reason.LOST : Reason.NOT_GRANTED);
        }
        claimed(past);
        mine.forEach(hold -> hold.unclaimed = 0);
        return new LockResult.Claimed(
                past.waiter.owner(), past.grants, mine.getFirst().leaseMillis(at));
    }

    private void claimed(Past past) {
        past.claimUntil = 0;
        unclaimed.remove(past);
    }

    /** Claims the grant that this hold came from, with all holds of the same ticket. */
    private void seen(NaiveHold hold) {
        if (hold.unclaimed != 0) {
            var past = past(new TicketId(hold.unclaimed));
            claimed(past);
            gripsOf(past).forEach(one -> one.unclaimed = 0);
        }
    }

    private LockResult requestRevoke(Stamp at, RequestRevoke asked, List<Event> events) {
        var meant = holdsOn(asked.lock());
        if (meant.isEmpty()) {
            return new Refused(Reason.NOT_HELD);
        }
        for (var hold : meant) {
            hold.revocation = new Revocation(asked.reason(), at.millis() + asked.graceMillis(), asked.force());
            events.add(new LockEvent.RevokeRequested(
                    hold.lock, hold.owner, new FencingToken(hold.token), hold.revocation));
        }
        return new LockResult.RevokeRequested(meant.size());
    }

    private LockResult forceRelease(Stamp at, ForceRelease asked, List<Event> events) {
        var meant = holdsOn(asked.lock());
        meant.removeIf(hold -> asked.token() != null && asked.token().value() != hold.token);
        meant.removeIf(hold -> asked.owner() != null && !asked.owner().equals(hold.owner.name()));
        meant.removeIf(
                hold -> asked.ownerSession() != null && !asked.ownerSession().equals(hold.owner.session()));
        meant.forEach(hold -> lose(at, hold, Cause.FORCED, asked.delayMillis(), events));
        return meant.isEmpty() ? new Refused(Reason.NOT_HELD) : new LockResult.ForceReleased(meant.size());
    }

    private void giveBack(Stamp at, NaiveHold hold, List<Event> events) {
        drop(hold, LockTicketState.CANCELLED, events);
        events.add(new LockEvent.Released(hold.lock, hold.owner, new FencingToken(hold.token)));
        shut(at, hold, hold.minUntil);
    }

    private void lose(Stamp at, NaiveHold hold, Cause cause, long delay, List<Event> events) {
        drop(hold, LockTicketState.LOST, events);
        events.add(new LockEvent.Lost(hold.lock, hold.owner, new FencingToken(hold.token), cause));
        shut(at, hold, Math.max(hold.minUntil, at.millis() + Math.max(hold.delay, delay)));
    }

    private void drop(NaiveHold hold, LockTicketState conversion, List<Event> events) {
        var waiter = requestOf(hold.owner);
        if (waiter != null
                && waiter.conversion()
                && waiter.wants().getFirst().lock().equals(hold.lock)) {
            events.addAll(end(waiter, conversion, 0));
        }
        touched.add(hold.lock);
        holds.remove(hold);
    }

    private void shut(Stamp at, NaiveHold hold, long until) {
        var before = lockDelays.stream()
                .filter(shut -> shut.lock.equals(hold.lock) && shut.mode == hold.mode)
                .findFirst();
        if (until > at.millis() && (before.isEmpty() || before.get().until < until)) {
            before.ifPresent(lockDelays::remove);
            lockDelays.add(new LockDelay(hold.lock, hold.mode, until));
        }
    }

    private List<Event> end(LockWaiter waiter, LockTicketState state, long deadlock) {
        queued.remove(waiter);
        waiter.wants().forEach(lockRequest -> touched.add(lockRequest.lock()));
        var grants = waiter.wants().stream()
                .map(lockRequest -> new Grant(lockRequest.lock(), lockRequest.mode(), new FencingToken(0)))
                .toList();
        pasts.put(waiter.ticket(), new Past(waiter, grants, state, deadlock));
        return waiter.wants().stream()
                .<Event>map(lockRequest ->
                        new LockEvent.WaitEnded(waiter.ticket(), lockRequest.lock(), waiter.owner(), state))
                .toList();
    }

    List<Event> sessionEnded(Stamp at, SessionId session) {
        var events = new ArrayList<Event>();
        for (var waiter : List.copyOf(queued)) {
            if (waiter.owner().session().equals(session)) {
                events.addAll(end(waiter, LockTicketState.SESSION_ENDED, 0));
            }
        }
        holds.stream()
                .filter(hold -> hold.owner.session().equals(session))
                .sorted(BY_KEY)
                .toList()
                .forEach(hold -> lose(at, hold, Cause.SESSION_ENDED, 0, events));
        promote(at, events);
        return events;
    }

    private static final Comparator<NaiveHold> BY_KEY = Comparator.comparing((NaiveHold hold) -> hold.lock)
            .thenComparing(hold -> hold.owner.session())
            .thenComparing(hold -> hold.owner.name());

    List<Event> timePassed(Stamp at) {
        var events = new ArrayList<Event>();
        for (var due = nextDeadline(); due.isPresent() && due.getAsLong() <= at.millis(); due = nextDeadline()) {
            actOn(at, due.getAsLong(), events);
            promote(at, events);
        }
        return events;
    }

    private void actOn(Stamp at, long due, List<Event> events) {
        var lease = holds.stream().filter(hold -> hold.until == due).min(BY_KEY);
        if (lease.isPresent()) {
            lose(at, lease.get(), Cause.LEASE_ENDED, 0, events);
            return;
        }
        var revoked = holds.stream().filter(hold -> forcedAt(hold) == due).min(BY_KEY);
        if (revoked.isPresent()) {
            lose(at, revoked.get(), Cause.FORCED, 0, events);
            return;
        }
        var late = unclaimed.stream()
                .filter(past -> past.claimUntil == due)
                .min(Comparator.comparing(past -> past.waiter.ticket()));
        if (late.isPresent()) {
            var mine = gripsOf(late.get());
            late.get().state = LockTicketState.UNCLAIMED;
            claimed(late.get());
            mine.forEach(hold -> lose(at, hold, Cause.UNCLAIMED, 0, events));
            return;
        }
        var open = lockDelays.stream()
                .filter(shut -> shut.until == due)
                .min(Comparator.comparing(LockDelay::lock).thenComparing(LockDelay::mode));
        if (open.isPresent()) {
            lockDelays.remove(open.get());
            touched.add(open.get().lock);
            return;
        }
        var tired =
                queued.stream().filter(waiter -> waiter.untilMillis() == due).findFirst();
        events.addAll(end(tired.orElseThrow(), LockTicketState.TIMED_OUT, 0));
    }

    private static long forcedAt(NaiveHold hold) {
        return hold.revocation != null && hold.revocation.force() ? hold.revocation.untilMillis() : NEVER;
    }

    OptionalLong nextDeadline() {
        var all = LongStream.concat(
                LongStream.concat(
                        holds.stream().mapToLong(hold -> hold.until),
                        holds.stream().mapToLong(NaiveLocks::forcedAt)),
                LongStream.concat(
                        unclaimed.stream().mapToLong(past -> past.claimUntil),
                        LongStream.concat(
                                lockDelays.stream().mapToLong(LockDelay::until),
                                queued.stream().mapToLong(LockWaiter::untilMillis))));
        return all.filter(until -> until != NEVER).min();
    }

    /** For each changed lock, grants unblocked waiters in queue order until none remains. */
    private void promote(Stamp at, List<Event> events) {
        for (var lock : List.copyOf(touched)) {
            for (var waiter = grantable(lock); waiter != null; waiter = grantable(lock)) {
                hand(at, waiter, events);
            }
        }
        touched.clear();
        if (queued.stream().anyMatch(this::canHave)) {
            throw new AssertionError("INV-4: somebody waits that could hold: " + queued);
        }
    }

    private @Nullable LockWaiter grantable(LockName lock) {
        for (var waiter : queueOf(lock)) {
            if (canHave(waiter)) {
                return waiter;
            }
        }
        return null;
    }

    private boolean canHave(LockWaiter waiter) {
        return waiter.wants().stream()
                .noneMatch(lockRequest -> isBlocked(
                        lockRequest.lock(),
                        lockRequest.mode(),
                        waiter.conversion() ? hold(lockRequest.lock(), waiter.owner()) : null,
                        before(waiter, lockRequest.lock())));
    }

    /** Whether another holder, a lock-delay or an earlier waiter conflicts with the mode. */
    private boolean isBlocked(LockName lock, LockMode mode, @Nullable NaiveHold own, List<LockWaiter> before) {
        return holdsOn(lock).stream().anyMatch(hold -> hold != own && conflict(hold.mode, mode))
                || lockDelays.stream().anyMatch(shut -> shut.lock.equals(lock) && conflict(shut.mode, mode))
                || obstacles(before).stream().anyMatch(waiter -> conflict(waiter.mode(lock), mode));
    }

    private void hand(Stamp at, LockWaiter waiter, List<Event> events) {
        queued.remove(waiter);
        boolean mustClaim = waiter.options().claimMillis() > 0 && !waiter.conversion();
        var grants = new ArrayList<Grant>();
        for (var lockRequest : waiter.wants()) {
            var hold = hold(lockRequest.lock(), waiter.owner());
            if (waiter.conversion()) {
                turn(at, hold, lockRequest.mode());
            } else {
                hold = grant(
                        at,
                        lockRequest,
                        waiter.owner(),
                        waiter.options(),
                        mustClaim ? waiter.ticket().value() : 0);
            }
            grants.add(hold.grant());
            events.add(new LockEvent.GrantedToWaiter(
                    waiter.ticket(), lockRequest.lock(), waiter.owner(), new FencingToken(hold.token)));
        }
        var past = new Past(waiter, grants, LockTicketState.GRANTED, 0);
        past.grantedAt = at.sequence();
        if (mustClaim) {
            past.claimUntil = at.millis() + waiter.options().claimMillis();
            unclaimed.add(past);
        }
        pasts.put(waiter.ticket(), past);
    }

    private @Nullable Past past(TicketId ticket) {
        return pasts.get(ticket);
    }

    private List<NaiveHold> gripsOf(Past past) {
        var found = new ArrayList<NaiveHold>();
        for (var grant : past.grants) {
            var hold = hold(grant.lock(), past.waiter.owner());
            boolean same = hold != null
                    && (past.waiter.conversion()
                            ? hold.token == grant.token().value()
                            : hold.sequence == past.grantedAt);
            if (past.state == LockTicketState.GRANTED && same) {
                found.add(hold);
            }
        }
        return found;
    }

    private @Nullable NaiveHold hold(LockName lock, Owner owner) {
        for (var hold : holds) {
            if (hold.lock.equals(lock) && hold.owner.equals(owner)) {
                return hold;
            }
        }
        return null;
    }

    private @Nullable LockWaiter requestOf(Owner owner) {
        for (var waiter : queued) {
            if (waiter.owner().equals(owner)) {
                return waiter;
            }
        }
        return null;
    }

    private List<NaiveHold> holdsOn(LockName lock) {
        var found = new ArrayList<>(holds);
        found.removeIf(hold -> !hold.lock.equals(lock));
        return found;
    }

    /** The queue of a lock: conversions first, then the others, each in order of arrival. */
    private List<LockWaiter> queueOf(LockName lock) {
        var found = new ArrayList<LockWaiter>();
        queued.stream().filter(LockWaiter::conversion).forEach(found::add);
        queued.stream().filter(waiter -> !waiter.conversion()).forEach(found::add);
        found.removeIf(waiter -> waiter.wants().stream()
                .noneMatch(lockRequest -> lockRequest.lock().equals(lock)));
        return found;
    }

    private List<LockWaiter> before(LockWaiter waiter, LockName lock) {
        var queue = queueOf(lock);
        return queue.subList(0, queue.indexOf(waiter));
    }

    /** Returns the waiters that must not be overtaken. This includes all conversions, regardless of their strategy. */
    private static List<LockWaiter> obstacles(List<LockWaiter> waiters) {
        return waiters.stream()
                .filter(waiter -> waiter.conversion() || waiter.options().strategy() != AcquireOptions.Strategy.SKIP)
                .toList();
    }

    /** The current token of the lock; 0 if it is free. */
    long currentToken(LockName lock) {
        var holding = holdsOn(lock);
        return holding.isEmpty() ? 0 : holding.getFirst().token;
    }

    LockView inspect(LockName lock) {
        var waiters = queueOf(lock);
        long shut = lockDelays.stream()
                .filter(one -> one.lock.equals(lock))
                .mapToLong(LockDelay::until)
                .max()
                .orElse(0);
        var holders = holdsOn(lock).stream().map(NaiveHold::view).toList();
        return new LockView(lock, holders, holders.size(), waiters, waiters.size(), shut);
    }

    @Nullable
    LockTicketView ticket(TicketId ticket) {
        for (var waiter : queued) {
            if (waiter.ticket().equals(ticket)) {
                return waiting(waiter);
            }
        }
        var past = past(ticket);
        return past == null
                ? null
                : new LockTicketView(
                        ticket,
                        past.state,
                        past.waiter.owner(),
                        past.grants,
                        past.waiter.conversion(),
                        gripsOf(past).stream().map(NaiveHold::view).toList(),
                        past.state == LockTicketState.GRANTED && past.claimUntil == 0,
                        0,
                        List.of(),
                        List.of(),
                        0,
                        past.deadlock,
                        null);
    }

    private LockTicketView waiting(LockWaiter waiter) {
        var ahead = new ArrayList<LockWaiter>();
        var holders = new ArrayList<LockHolder>();
        int position = 1;
        long shut = 0;
        for (var lockRequest : waiter.wants()) {
            var before = obstacles(before(waiter, lockRequest.lock()));
            position = Math.max(position, before.size() + 1);
            before.stream().filter(one -> !ahead.contains(one)).forEach(ahead::add);
            holdsOn(lockRequest.lock()).forEach(hold -> holders.add(hold.view()));
            for (var one : lockDelays) {
                boolean inTheWay = one.lock.equals(lockRequest.lock()) && conflict(one.mode, lockRequest.mode());
                shut = Math.max(shut, inTheWay ? one.until : 0);
            }
        }
        return new LockTicketView(
                waiter.ticket(),
                LockTicketState.WAITING,
                waiter.owner(),
                waiter.wants().stream()
                        .map(lockRequest -> new Grant(lockRequest.lock(), lockRequest.mode(), new FencingToken(0)))
                        .toList(),
                waiter.conversion(),
                List.of(),
                false,
                position,
                ahead,
                holders,
                shut,
                0,
                waiter);
    }

    List<HeldLock> holdsOf(SessionId session) {
        return holds.stream()
                .filter(hold -> hold.owner.session().equals(session))
                .sorted(BY_KEY)
                .map(hold -> new HeldLock(hold.lock, hold.view()))
                .toList();
    }

    List<TicketId> waitsOf(SessionId session) {
        return queued.stream()
                .filter(waiter -> waiter.owner().session().equals(session))
                .map(LockWaiter::ticket)
                .toList();
    }

    List<TicketId> tickets() {
        return tickets;
    }

    int holdCount() {
        return holds.size();
    }

    int waiterCount() {
        return queued.size();
    }

    int lockCount() {
        var named = new TreeSet<LockName>();
        holds.forEach(hold -> named.add(hold.lock));
        queued.forEach(waiter -> waiter.wants().forEach(lockRequest -> named.add(lockRequest.lock())));
        lockDelays.forEach(shut -> named.add(shut.lock));
        return named.size();
    }
}
