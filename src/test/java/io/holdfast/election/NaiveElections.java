package io.holdfast.election;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.election.ElectionEvent.Cause;
import io.holdfast.election.ElectionResult.Reason;
import io.holdfast.election.ElectionResult.Refused;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A naive second implementation of elections for {@link ElectionModelTest}: it keeps the leaders and lists of
 * candidates and ended tickets, and scans them for every decision. It shares only the types of commands and results
 * with the state machine, has no limits, and drops nothing.
 */
final class NaiveElections {

    private record QueueEntry(ElectionName election, ElectionWaiter waiter) {}

    private record Past(ElectionName election, ElectionWaiter waiter, ElectionTicketState state) {}

    private static final long NEVER = Long.MAX_VALUE;

    private final TreeMap<ElectionName, ElectionLeader> leaders = new TreeMap<>();
    private final TreeMap<ElectionName, Long> versions = new TreeMap<>();
    private final List<QueueEntry> queueEntries = new ArrayList<>();
    private final List<Past> pasts = new ArrayList<>();
    private final List<TicketId> tickets = new ArrayList<>();

    CommandOutcome<ElectionResult> apply(Stamp at, ElectionCommand command) {
        var events = new ArrayList<Event>();
        var result = switch (command) {
            case ElectionCommand.Campaign asked -> campaign(at, asked, events);
            case ElectionCommand.Proclaim asked -> proclaim(at, asked, events);
            case ElectionCommand.Resign asked -> resign(at, asked, events);
            case ElectionCommand.Transfer asked -> transfer(at, asked, events);
            case ElectionCommand.Withdraw asked -> withdraw(at, asked, events);
            case ElectionCommand.Claim asked -> claim(at, asked, events);
        };
        fill(at, events);
        return new CommandOutcome<>(result, events);
    }

    private ElectionResult campaign(Stamp at, ElectionCommand.Campaign asked, List<Event> events) {
        var leader = leaders.get(asked.election());
        if (leader != null && leader.candidate().equals(asked.candidate())) {
            return new ElectionResult.Leads(leader.term());
        }
        var queue = queue(asked.election());
        for (var queued : queue) {
            if (queued.waiter.candidate().equals(asked.candidate())) {
                return new ElectionResult.Busy(queued.waiter.ticket());
            }
        }
        if (leader == null) {
            var term = new ElectionTerm(at.sequence());
            lead(
                    at,
                    asked.election(),
                    new ElectionLeader(
                            asked.candidate(), term, asked.value(), asked.priority(), at.millis(), true, 0, null),
                    events);
            return new ElectionResult.Elected(asked.election(), asked.candidate(), term);
        }
        if (asked.waitMillis() == 0) {
            return new ElectionResult.Taken(queue.size());
        }
        var ticket = new TicketId(at.sequence());
        queueEntries.add(new QueueEntry(
                asked.election(),
                new ElectionWaiter(
                        ticket,
                        asked.candidate(),
                        asked.value(),
                        asked.priority(),
                        at.millis(),
                        at.millis() + asked.waitMillis(),
                        asked.claimMillis())));
        tickets.add(ticket);
        return new ElectionResult.Waiting(ticket);
    }

    private void lead(Stamp at, ElectionName election, ElectionLeader leader, List<Event> events) {
        leaders.put(election, leader);
        versions.put(election, at.sequence());
        events.add(new ElectionEvent.Elected(election, leader.candidate(), leader.term()));
    }

    private boolean leads(ElectionName election, SessionId session, ElectionTerm term) {
        var leader = leaders.get(election);
        return leader != null
                && leader.candidate().session().equals(session)
                && leader.term().equals(term);
    }

    private ElectionResult proclaim(Stamp at, ElectionCommand.Proclaim asked, List<Event> events) {
        if (!leads(asked.election(), asked.session(), asked.term())) {
            return new Refused(Reason.NOT_LEADING);
        }
        told(at, asked.election(), events);
        var leader = leaders.get(asked.election());
        leaders.put(
                asked.election(),
                new ElectionLeader(
                        leader.candidate(),
                        leader.term(),
                        asked.value(),
                        leader.priority(),
                        leader.sinceMillis(),
                        true,
                        0,
                        leader.ticket()));
        versions.put(asked.election(), at.sequence());
        events.add(new ElectionEvent.Proclaimed(asked.election(), leader.candidate(), asked.term(), asked.value()));
        return new ElectionResult.Proclaimed();
    }

    private void told(Stamp at, ElectionName election, List<Event> events) {
        var leader = leaders.get(election);
        if (leader.claimed()) {
            return;
        }
        leaders.put(
                election,
                new ElectionLeader(
                        leader.candidate(),
                        leader.term(),
                        leader.value(),
                        leader.priority(),
                        leader.sinceMillis(),
                        true,
                        0,
                        leader.ticket()));
        versions.put(election, at.sequence());
        note(leader.ticket(), ElectionTicketState.CLAIMED);
        events.add(new ElectionEvent.Claimed(election, leader.candidate(), leader.term()));
    }

    private ElectionResult resign(Stamp at, ElectionCommand.Resign asked, List<Event> events) {
        if (!leads(asked.election(), asked.session(), asked.term())) {
            return new Refused(Reason.NOT_LEADING);
        }
        resign(at, asked.election(), events);
        return new ElectionResult.Resigned();
    }

    private void resign(Stamp at, ElectionName election, List<Event> events) {
        var leader = unseat(at, election, ElectionTicketState.WITHDRAWN);
        events.add(new ElectionEvent.Resigned(election, leader.candidate(), leader.term()));
    }

    private ElectionLeader unseat(Stamp at, ElectionName election, ElectionTicketState unclaimed) {
        var leader = leaders.remove(election);
        versions.put(election, at.sequence());
        if (!leader.claimed()) {
            note(leader.ticket(), unclaimed);
        }
        return leader;
    }

    private ElectionResult transfer(Stamp at, ElectionCommand.Transfer asked, List<Event> events) {
        if (!leads(asked.election(), asked.session(), asked.term())) {
            return new Refused(Reason.NOT_LEADING);
        }
        for (var queued : queue(asked.election())) {
            if (queued.waiter.candidate().name().equals(asked.to())) {
                resign(at, asked.election(), events);
                elect(at, queued, events);
                return new ElectionResult.Transferred(queued.waiter.candidate(), new ElectionTerm(at.sequence()));
            }
        }
        return new Refused(Reason.NO_CANDIDATE);
    }

    private void elect(Stamp at, QueueEntry queued, List<Event> events) {
        var waiter = queued.waiter;
        queueEntries.remove(queued);
        pasts.add(new Past(queued.election, waiter, ElectionTicketState.ELECTED));
        events.add(new ElectionEvent.WaitEnded(
                waiter.ticket(), queued.election, waiter.candidate(), ElectionTicketState.ELECTED));
        lead(
                at,
                queued.election,
                new ElectionLeader(
                        waiter.candidate(),
                        new ElectionTerm(at.sequence()),
                        waiter.value(),
                        waiter.priority(),
                        at.millis(),
                        false,
                        at.millis() + waiter.claimMillis(),
                        waiter.ticket()),
                events);
    }

    private ElectionResult withdraw(Stamp at, ElectionCommand.Withdraw asked, List<Event> events) {
        var queued = queued(asked.ticket());
        if (queued != null) {
            if (!queued.waiter.candidate().session().equals(asked.session())) {
                return new Refused(Reason.NOT_OWNER);
            }
            end(queued, ElectionTicketState.WITHDRAWN, events);
            return new ElectionResult.Withdrawn(false);
        }
        var past = past(asked.ticket());
        if (past == null) {
            return new Refused(Reason.UNKNOWN_TICKET);
        }
        if (!past.waiter.candidate().session().equals(asked.session())) {
            return new Refused(Reason.NOT_OWNER);
        }
        if (leaderOf(past) == null) {
            return new ElectionResult.Withdrawn(false);
        }
        resign(at, past.election, events);
        note(asked.ticket(), ElectionTicketState.WITHDRAWN);
        return new ElectionResult.Withdrawn(true);
    }

    private ElectionResult claim(Stamp at, ElectionCommand.Claim asked, List<Event> events) {
        if (queued(asked.ticket()) != null) {
            return new Refused(Reason.NOT_ELECTED);
        }
        var past = past(asked.ticket());
        if (past == null) {
            return new Refused(Reason.UNKNOWN_TICKET);
        }
        var leader = leaderOf(past);
        if (leader == null) {
            return new Refused(Reason.NOT_ELECTED);
        }
        if (!leader.candidate().session().equals(asked.session())) {
            return new Refused(Reason.NOT_OWNER);
        }
        told(at, past.election, events);
        return new ElectionResult.Claimed(leader.term());
    }

    private void end(QueueEntry queued, ElectionTicketState state, List<Event> events) {
        queueEntries.remove(queued);
        pasts.add(new Past(queued.election, queued.waiter, state));
        events.add(
                new ElectionEvent.WaitEnded(queued.waiter.ticket(), queued.election, queued.waiter.candidate(), state));
    }

    private void note(TicketId ticket, ElectionTicketState state) {
        var past = past(ticket);
        pasts.set(pasts.indexOf(past), new Past(past.election, past.waiter, state));
    }

    /** Elects the first candidate of each vacant election. */
    private void fill(Stamp at, List<Event> events) {
        for (var election : List.copyOf(versions.keySet())) {
            if (!leaders.containsKey(election) && !queue(election).isEmpty()) {
                elect(at, queue(election).getFirst(), events);
            }
        }
    }

    List<Event> sessionEnded(Stamp at, SessionId session) {
        var events = new ArrayList<Event>();
        List.copyOf(queueEntries).stream()
                .filter(queued -> queued.waiter.candidate().session().equals(session))
                .forEach(queued -> end(queued, ElectionTicketState.SESSION_ENDED, events));
        for (var election : ledBy(session)) {
            var leader = unseat(at, election, ElectionTicketState.SESSION_ENDED);
            events.add(new ElectionEvent.Lost(election, leader.candidate(), leader.term(), Cause.SESSION_ENDED));
        }
        fill(at, events);
        return events;
    }

    List<ElectionName> ledBy(SessionId session) {
        return leaders.entrySet().stream()
                .filter(entry -> entry.getValue().candidate().session().equals(session))
                .map(entry -> entry.getKey())
                .toList();
    }

    /** Handles expired deadlines in chronological order. On a tie, claims expire before waits. */
    List<Event> timePassed(Stamp at) {
        var events = new ArrayList<Event>();
        while (nextDeadline().orElse(NEVER) <= at.millis()) {
            long due = nextDeadline().getAsLong();
            var late = leaders.entrySet().stream()
                    .filter(entry ->
                            !entry.getValue().claimed() && entry.getValue().claimUntilMillis() == due)
                    .map(entry -> entry.getKey())
                    .findFirst();
            if (late.isPresent()) {
                var leader = unseat(at, late.get(), ElectionTicketState.UNCLAIMED);
                events.add(new ElectionEvent.Lost(late.get(), leader.candidate(), leader.term(), Cause.UNCLAIMED));
            } else {
                var queued = queueEntries.stream()
                        .filter(each -> each.waiter.untilMillis() == due)
                        .min(Comparator.comparing(each -> each.waiter.ticket()))
                        .orElseThrow();
                end(queued, ElectionTicketState.TIMED_OUT, events);
            }
            fill(at, events);
        }
        return events;
    }

    OptionalLong nextDeadline() {
        var deadlines = new TreeSet<Long>();
        leaders.values().stream()
                .filter(leader -> !leader.claimed())
                .forEach(leader -> deadlines.add(leader.claimUntilMillis()));
        queueEntries.forEach(queued -> deadlines.add(queued.waiter.untilMillis()));
        return deadlines.isEmpty() ? OptionalLong.empty() : OptionalLong.of(deadlines.first());
    }

    private List<QueueEntry> queue(ElectionName election) {
        return queueEntries.stream()
                .filter(queued -> queued.election.equals(election))
                .sorted(Comparator.comparing((QueueEntry queued) -> -queued.waiter.priority())
                        .thenComparing(queued -> queued.waiter.ticket()))
                .toList();
    }

    private QueueEntry queued(TicketId ticket) {
        return queueEntries.stream()
                .filter(queued -> queued.waiter.ticket().equals(ticket))
                .findFirst()
                .orElse(null);
    }

    private Past past(TicketId ticket) {
        return pasts.stream()
                .filter(past -> past.waiter.ticket().equals(ticket))
                .findFirst()
                .orElse(null);
    }

    private ElectionLeader leaderOf(Past past) {
        var leader = leaders.get(past.election);
        return leader != null && past.waiter.ticket().equals(leader.ticket()) ? leader : null;
    }

    ElectionView inspect(ElectionName election) {
        var queue = queue(election);
        return new ElectionView(
                election,
                versions.getOrDefault(election, 0L),
                leaders.get(election),
                queue.stream().map(QueueEntry::waiter).toList(),
                queue.size());
    }

    ElectionTicketView ticket(TicketId ticket) {
        var queued = queued(ticket);
        if (queued != null) {
            return new ElectionTicketView(
                    ticket,
                    ElectionTicketState.WAITING,
                    queued.election,
                    queued.waiter.candidate(),
                    queue(queued.election).indexOf(queued) + 1,
                    leaders.get(queued.election));
        }
        var past = past(ticket);
        return past == null
                ? null
                : new ElectionTicketView(ticket, past.state, past.election, past.waiter.candidate(), 0, leaderOf(past));
    }

    List<TicketId> waitsOf(SessionId session) {
        return queueEntries.stream()
                .filter(queued -> queued.waiter.candidate().session().equals(session))
                .map(queued -> queued.waiter.ticket())
                .sorted()
                .toList();
    }

    List<TicketId> tickets() {
        return tickets;
    }

    long term(ElectionName election) {
        var leader = leaders.get(election);
        return leader == null ? 0 : leader.term().value();
    }

    int leaderCount() {
        return leaders.size();
    }

    int candidateCount() {
        return queueEntries.size();
    }
}
