package io.holdfast.semaphore;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.semaphore.SemaphoreEvent.Cause;
import io.holdfast.semaphore.SemaphoreResult.Reason;
import io.holdfast.semaphore.SemaphoreResult.Refused;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A naive second implementation of semaphores for {@link SemaphoreModelTest}: it keeps lists of sizes, holds, waiters
 * and ended tickets, and scans them for every decision. It shares only the types of commands and results with the state
 * machine, and has no limits.
 */
final class NaiveSemaphores {

    private record Size(int permits, boolean drained) {}

    private record NaiveHold(SemaphoreName semaphore, SemaphoreHolder holder) {}

    private record QueueEntry(SemaphoreName semaphore, SemaphoreWaiter waiter) {}

    /** A ticket that has ended. */
    private record Past(
            SemaphoreName semaphore,
            SemaphoreWaiter waiter,
            SemaphoreTicketState state,
            FencingToken token,
            int permits) {}

    private static final long NEVER = Long.MAX_VALUE;

    private final TreeMap<SemaphoreName, Size> sizes = new TreeMap<>();
    private final List<NaiveHold> holds = new ArrayList<>();
    private final List<QueueEntry> queueEntries = new ArrayList<>();
    private final List<Past> pasts = new ArrayList<>();
    private final List<TicketId> tickets = new ArrayList<>();

    CommandOutcome<SemaphoreResult> apply(Stamp at, SemaphoreCommand command) {
        var events = new ArrayList<Event>();
        var result = switch (command) {
            case SemaphoreCommand.Define(var name, int permits, boolean onlyIfAbsent, var _) ->
                onlyIfAbsent && sizes.containsKey(name)
                        ? new SemaphoreResult.Refused(SemaphoreResult.Reason.EXISTS)
                        : define(name, permits, events);
            case SemaphoreCommand.Drain(var name) -> drain(name, true, events);
            case SemaphoreCommand.Undrain(var name) -> drain(name, false, events);
            case SemaphoreCommand.Delete(var name) -> delete(name, events);
            case SemaphoreCommand.DeleteOwn _ -> throw new IllegalArgumentException("the model has no principals");
            case SemaphoreCommand.Acquire wanted -> acquire(at, wanted, events);
            case SemaphoreCommand.Release asked -> release(asked, events);
            case SemaphoreCommand.Extend asked -> extend(at, asked);
            case SemaphoreCommand.Cancel asked -> cancel(asked, events);
            case SemaphoreCommand.Claim asked -> claim(at, asked);
        };
        promote(at, events);
        return new CommandOutcome<>(result, events);
    }

    private SemaphoreResult define(SemaphoreName name, int permits, List<Event> events) {
        var before = sizes.put(name, new Size(permits, false));
        if (before == null) {
            events.add(new SemaphoreEvent.Defined(name, permits));
        } else if (before.permits != permits) {
            events.add(new SemaphoreEvent.Resized(name, permits, before.permits));
        }
        if (before != null && before.drained) {
            events.add(new SemaphoreEvent.Undrained(name));
        }
        wishesFor(name).stream()
                .filter(entry -> entry.waiter.permits() > permits)
                .forEach(entry -> end(entry, SemaphoreTicketState.OUTSIZED, events));
        return new SemaphoreResult.Defined(permits, before == null ? 0 : before.permits);
    }

    private SemaphoreResult drain(SemaphoreName name, boolean drained, List<Event> events) {
        var size = sizes.get(name);
        if (size == null) {
            return new Refused(Reason.UNKNOWN_SEMAPHORE);
        }
        sizes.put(name, new Size(size.permits, drained));
        if (drained != size.drained) {
            events.add(drained ? new SemaphoreEvent.Drained(name, out(name)) : new SemaphoreEvent.Undrained(name));
        }
        return drained ? new SemaphoreResult.Drained(out(name)) : new SemaphoreResult.Undrained();
    }

    private SemaphoreResult delete(SemaphoreName name, List<Event> events) {
        if (!sizes.containsKey(name)) {
            return new Refused(Reason.UNKNOWN_SEMAPHORE);
        }
        if (!holdsOn(name).isEmpty() || !wishesFor(name).isEmpty()) {
            return new Refused(Reason.IN_USE);
        }
        sizes.remove(name);
        events.add(new SemaphoreEvent.Deleted(name));
        return new SemaphoreResult.Deleted();
    }

    private SemaphoreResult acquire(Stamp at, SemaphoreCommand.Acquire wanted, List<Event> events) {
        var size = sizes.get(wanted.semaphore());
        if (size == null) {
            return new Refused(Reason.UNKNOWN_SEMAPHORE);
        }
        if (wanted.permits() > size.permits) {
            return new Refused(Reason.TOO_MANY);
        }
        var queue = wishesFor(wanted.semaphore());
        for (var entry : queue) {
            if (entry.waiter.owner().equals(wanted.owner())) {
                return new SemaphoreResult.Busy(entry.waiter.ticket());
            }
        }
        int free = size.permits - out(wanted.semaphore());
        if (queue.isEmpty() && !size.drained && wanted.permits() <= free) {
            long until = wanted.leaseMillis() == 0 ? NEVER : at.millis() + wanted.leaseMillis();
            var token = new FencingToken(at.sequence());
            var holder = new SemaphoreHolder(
                    wanted.owner(), token, wanted.permits(), at.millis(), true, until, wanted.leaseMillis(), null);
            holds.add(new NaiveHold(wanted.semaphore(), holder));
            events.add(new SemaphoreEvent.Granted(wanted.semaphore(), wanted.owner(), token, wanted.permits(), null));
            return new SemaphoreResult.Granted(
                    wanted.semaphore(), wanted.owner(), token, wanted.permits(), wanted.leaseMillis());
        }
        if (wanted.waitMillis() == 0) {
            return new SemaphoreResult.Exhausted(Math.max(0, free), queue.size());
        }
        var ticket = new TicketId(at.sequence());
        queueEntries.add(new QueueEntry(
                wanted.semaphore(),
                new SemaphoreWaiter(
                        ticket,
                        wanted.owner(),
                        wanted.permits(),
                        at.millis(),
                        at.millis() + wanted.waitMillis(),
                        wanted.leaseMillis(),
                        wanted.claimMillis())));
        tickets.add(ticket);
        return new SemaphoreResult.Waiting(ticket);
    }

    private SemaphoreResult release(SemaphoreCommand.Release asked, List<Event> events) {
        var found = find(asked.semaphore(), asked.session(), asked.owner(), asked.token());
        if (found.size() != 1) {
            return refusal(asked.semaphore(), asked.token(), found.size());
        }
        var hold = found.getFirst();
        int back = Math.min(asked.permits(), hold.holder.permits());
        int left = hold.holder.permits() - back;
        events.add(new SemaphoreEvent.Released(asked.semaphore(), hold.holder.owner(), asked.token(), back));
        if (left == 0) {
            drop(hold, SemaphoreTicketState.CANCELLED);
        } else {
            replace(hold, holder(hold.holder, left, hold.holder.claimed(), hold.holder.untilMillis()));
        }
        return new SemaphoreResult.Released(left);
    }

    private SemaphoreResult extend(Stamp at, SemaphoreCommand.Extend asked) {
        var found = find(asked.semaphore(), asked.session(), asked.owner(), asked.token());
        if (found.size() != 1) {
            return refusal(asked.semaphore(), asked.token(), found.size());
        }
        var hold = claimed(at, found.getFirst());
        long until = at.millis() + asked.leaseMillis();
        long longer = hold.holder.untilMillis() == NEVER ? until : Math.max(until, hold.holder.untilMillis());
        replace(hold, holder(hold.holder, hold.holder.permits(), true, longer));
        return new SemaphoreResult.Extended(longer - at.millis());
    }

    private List<NaiveHold> find(SemaphoreName name, SessionId session, String owner, FencingToken token) {
        return holdsOn(name).stream()
                .filter(hold -> hold.holder.token().equals(token))
                .filter(hold -> hold.holder.owner().session().equals(session))
                .filter(hold -> owner == null || hold.holder.owner().name().equals(owner))
                .toList();
    }

    private SemaphoreResult refusal(SemaphoreName name, FencingToken token, int found) {
        if (!sizes.containsKey(name)) {
            return new Refused(Reason.UNKNOWN_SEMAPHORE);
        }
        if (found > 1) {
            return new Refused(Reason.AMBIGUOUS_OWNER);
        }
        boolean known =
                holdsOn(name).stream().anyMatch(hold -> hold.holder.token().equals(token));
        return new Refused(known ? Reason.NOT_OWNER : Reason.LOST);
    }

    private SemaphoreResult cancel(SemaphoreCommand.Cancel asked, List<Event> events) {
        var entry = entry(asked.ticket());
        if (entry != null) {
            if (!entry.waiter.owner().session().equals(asked.session())) {
                return new Refused(Reason.NOT_OWNER);
            }
            end(entry, SemaphoreTicketState.CANCELLED, events);
            return new SemaphoreResult.Cancelled(false);
        }
        var past = past(asked.ticket());
        if (past == null) {
            return new Refused(Reason.UNKNOWN_TICKET);
        }
        if (!past.waiter.owner().session().equals(asked.session())) {
            return new Refused(Reason.NOT_OWNER);
        }
        var hold = holdOf(past);
        if (hold == null) {
            return new SemaphoreResult.Cancelled(false);
        }
        events.add(new SemaphoreEvent.Released(
                hold.semaphore, hold.holder.owner(), hold.holder.token(), hold.holder.permits()));
        holds.remove(hold);
        note(past, SemaphoreTicketState.CANCELLED, hold.holder.permits());
        return new SemaphoreResult.Cancelled(true);
    }

    private SemaphoreResult claim(Stamp at, SemaphoreCommand.Claim asked) {
        if (entry(asked.ticket()) != null) {
            return new Refused(Reason.NOT_GRANTED);
        }
        var past = past(asked.ticket());
        if (past == null) {
            return new Refused(Reason.UNKNOWN_TICKET);
        }
        if (!past.waiter.owner().session().equals(asked.session())) {
            return new Refused(Reason.NOT_OWNER);
        }
        var hold = holdOf(past);
        if (hold == null) {
            return new Refused(Reason.NOT_GRANTED);
        }
        claimed(at, hold);
        return new SemaphoreResult.Claimed(past.token);
    }

    private NaiveHold claimed(Stamp at, NaiveHold hold) {
        var holder = hold.holder;
        if (holder.claimed()) {
            return hold;
        }
        note(past(holder.ticket()), SemaphoreTicketState.CLAIMED, holder.permits());
        long until = holder.leaseMillis() == 0 ? NEVER : at.millis() + holder.leaseMillis();
        return replace(hold, holder(holder, holder.permits(), true, until));
    }

    private static SemaphoreHolder holder(SemaphoreHolder holder, int permits, boolean claimed, long untilMillis) {
        return new SemaphoreHolder(
                holder.owner(),
                holder.token(),
                permits,
                holder.sinceMillis(),
                claimed,
                untilMillis,
                holder.leaseMillis(),
                holder.ticket());
    }

    private NaiveHold replace(NaiveHold hold, SemaphoreHolder holder) {
        var other = new NaiveHold(hold.semaphore, holder);
        holds.set(holds.indexOf(hold), other);
        return other;
    }

    private void drop(NaiveHold hold, SemaphoreTicketState state) {
        holds.remove(hold);
        if (!hold.holder.claimed()) {
            note(past(hold.holder.ticket()), state, hold.holder.permits());
        }
    }

    private void end(QueueEntry entry, SemaphoreTicketState state, List<Event> events) {
        queueEntries.remove(entry);
        pasts.add(new Past(entry.semaphore, entry.waiter, state, new FencingToken(0), entry.waiter.permits()));
        events.add(new SemaphoreEvent.WaitEnded(entry.waiter.ticket(), entry.semaphore, entry.waiter.owner(), state));
    }

    private void note(Past past, SemaphoreTicketState state, int permits) {
        pasts.set(pasts.indexOf(past), new Past(past.semaphore, past.waiter, state, past.token, permits));
    }

    private void promote(Stamp at, List<Event> events) {
        sizes.keySet().forEach(name -> promote(at, name, events));
    }

    private void promote(Stamp at, SemaphoreName name, List<Event> events) {
        var size = sizes.get(name);
        for (var entry : wishesFor(name)) {
            if (size.drained || entry.waiter.permits() > size.permits - out(name)) {
                return;
            }
            queueEntries.remove(entry);
            var waiter = entry.waiter;
            var token = new FencingToken(at.sequence());
            holds.add(new NaiveHold(
                    name,
                    new SemaphoreHolder(
                            waiter.owner(),
                            token,
                            waiter.permits(),
                            at.millis(),
                            false,
                            at.millis() + waiter.claimMillis(),
                            waiter.leaseMillis(),
                            waiter.ticket())));
            pasts.add(new Past(name, waiter, SemaphoreTicketState.GRANTED, token, waiter.permits()));
            events.add(new SemaphoreEvent.Granted(name, waiter.owner(), token, waiter.permits(), waiter.ticket()));
        }
    }

    List<Event> sessionEnded(Stamp at, SessionId session) {
        var events = new ArrayList<Event>();
        List.copyOf(queueEntries).stream()
                .filter(entry -> entry.waiter.owner().session().equals(session))
                .forEach(entry -> end(entry, SemaphoreTicketState.SESSION_ENDED, events));
        sorted(hold -> hold.holder.owner().session().equals(session)).forEach(hold -> {
            drop(hold, SemaphoreTicketState.SESSION_ENDED);
            events.add(lost(hold, Cause.SESSION_ENDED));
        });
        promote(at, events);
        return events;
    }

    private static SemaphoreEvent lost(NaiveHold hold, Cause cause) {
        return new SemaphoreEvent.Lost(
                hold.semaphore, hold.holder.owner(), hold.holder.token(), hold.holder.permits(), cause);
    }

    /** Handles expired deadlines in chronological order. On a tie, holds expire before waits. */
    List<Event> timePassed(Stamp at) {
        var events = new ArrayList<Event>();
        while (nextDeadline().orElse(NEVER) <= at.millis()) {
            long due = nextDeadline().getAsLong();
            var ends = sorted(hold -> hold.holder.untilMillis() == due);
            if (!ends.isEmpty()) {
                var hold = ends.getFirst();
                drop(hold, SemaphoreTicketState.UNCLAIMED);
                events.add(lost(hold, hold.holder.claimed() ? Cause.LEASE_ENDED : Cause.UNCLAIMED));
            } else {
                var entry = queueEntries.stream()
                        .filter(each -> each.waiter.untilMillis() == due)
                        .min(Comparator.comparing(each -> each.waiter.ticket()))
                        .orElseThrow();
                end(entry, SemaphoreTicketState.TIMED_OUT, events);
            }
            promote(at, events);
        }
        return events;
    }

    private List<NaiveHold> sorted(Predicate<NaiveHold> which) {
        return holds.stream()
                .filter(which)
                .sorted(Comparator.comparing(NaiveHold::semaphore)
                        .thenComparing(hold -> hold.holder.token())
                        .thenComparing(hold -> hold.holder.owner()))
                .toList();
    }

    OptionalLong nextDeadline() {
        var deadlines = new TreeSet<Long>();
        holds.forEach(hold -> deadlines.add(hold.holder.untilMillis()));
        queueEntries.forEach(entry -> deadlines.add(entry.waiter.untilMillis()));
        deadlines.remove(NEVER);
        return deadlines.isEmpty() ? OptionalLong.empty() : OptionalLong.of(deadlines.first());
    }

    private int out(SemaphoreName name) {
        return holdsOn(name).stream().mapToInt(hold -> hold.holder.permits()).sum();
    }

    private List<NaiveHold> holdsOn(SemaphoreName name) {
        return sorted(hold -> hold.semaphore.equals(name));
    }

    private List<QueueEntry> wishesFor(SemaphoreName name) {
        return queueEntries.stream()
                .filter(entry -> entry.semaphore.equals(name))
                .toList();
    }

    private QueueEntry entry(TicketId ticket) {
        return queueEntries.stream()
                .filter(entry -> entry.waiter.ticket().equals(ticket))
                .findFirst()
                .orElse(null);
    }

    private Past past(TicketId ticket) {
        return pasts.stream()
                .filter(past -> past.waiter.ticket().equals(ticket))
                .findFirst()
                .orElse(null);
    }

    private NaiveHold holdOf(Past past) {
        return holds.stream()
                .filter(hold -> past.waiter.ticket().equals(hold.holder.ticket()))
                .findFirst()
                .orElse(null);
    }

    SemaphoreView inspect(SemaphoreName name) {
        var size = sizes.get(name);
        if (size == null) {
            return null;
        }
        var holders = holdsOn(name).stream().map(NaiveHold::holder).toList();
        var waiters = wishesFor(name).stream().map(QueueEntry::waiter).toList();
        return new SemaphoreView(
                name, size.permits, out(name), size.drained, holders, holders.size(), waiters, waiters.size());
    }

    SemaphoreTicketView ticket(TicketId ticket) {
        var entry = entry(ticket);
        if (entry != null) {
            var queue = wishesFor(entry.semaphore);
            int place = queue.indexOf(entry);
            return new SemaphoreTicketView(
                    ticket,
                    SemaphoreTicketState.WAITING,
                    entry.semaphore,
                    entry.waiter.owner(),
                    entry.waiter.permits(),
                    null,
                    place + 1,
                    Math.max(0, sizes.get(entry.semaphore).permits - out(entry.semaphore)),
                    queue.subList(0, place).stream().map(QueueEntry::waiter).toList());
        }
        var past = past(ticket);
        if (past == null) {
            return null;
        }
        var hold = holdOf(past);
        var holder = hold == null ? null : hold.holder;
        int permits = past.state == SemaphoreTicketState.GRANTED && holder != null ? holder.permits() : past.permits;
        return new SemaphoreTicketView(
                ticket, past.state, past.semaphore, past.waiter.owner(), permits, holder, 0, 0, List.of());
    }

    List<SemaphoreHolder> holdersOf(SessionId session) {
        return sorted(hold -> hold.holder.owner().session().equals(session)).stream()
                .map(NaiveHold::holder)
                .toList();
    }

    List<TicketId> waitsOf(SessionId session) {
        return queueEntries.stream()
                .filter(entry -> entry.waiter.owner().session().equals(session))
                .map(entry -> entry.waiter.ticket())
                .sorted()
                .toList();
    }

    List<TicketId> tickets() {
        return tickets;
    }

    /** The token of one of the owner's holds; 0 if it has none. */
    long tokenOf(SemaphoreName name, Owner owner) {
        return holdsOn(name).stream()
                .filter(hold -> hold.holder.owner().equals(owner))
                .mapToLong(hold -> hold.holder.token().value())
                .findFirst()
                .orElse(0);
    }

    long heldCount() {
        return holds.stream().mapToLong(hold -> hold.holder.permits()).sum();
    }

    int waiterCount() {
        return queueEntries.size();
    }
}
