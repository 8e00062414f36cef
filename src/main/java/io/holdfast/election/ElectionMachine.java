package io.holdfast.election;

import io.holdfast.core.Command;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.Limit;
import io.holdfast.core.Machine;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.SessionId;
import io.holdfast.core.SessionIndex;
import io.holdfast.core.SharedTable;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.core.UsageReport;
import io.holdfast.election.ElectionCommand.Campaign;
import io.holdfast.election.ElectionCommand.Claim;
import io.holdfast.election.ElectionCommand.Proclaim;
import io.holdfast.election.ElectionCommand.Resign;
import io.holdfast.election.ElectionCommand.Transfer;
import io.holdfast.election.ElectionCommand.Withdraw;
import io.holdfast.election.ElectionResult.Reason;
import io.holdfast.election.ElectionResult.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of elections: at most one leader under each name, and candidates that wait for the
 * leadership.
 *
 * <p>A candidate is elected at once if there is no leader. When a leader resigns, or its session ends, the first
 * waiting candidate is elected in the same step. It has to claim the leadership in time, or the next candidate is
 * elected, because the client that waited may be gone. Invariants (the model tests use the same numbers):
 *
 * <ul>
 * <li>INV-1 an election has at most one leader, and its terms grow;
 * <li>INV-2 an election with waiting candidates has a leader;
 * <li>INV-3 no candidate is elected while one with precedence waits, except by a transfer;
 * <li>INV-4 a candidate waits in an election with at most one ticket, and never while it leads;
 * <li>INV-5 a version never decreases, and grows with each change of the leader or of its value;
 * <li>INV-6 every unclaimed leadership has a deadline.
 * </ul>
 */
public final class ElectionMachine implements Machine<ElectionCommand>, SharedTable {

    private final ElectionTable table = new ElectionTable();

    @Override
    public CommandOutcome<ElectionResult> apply(Stamp at, ElectionCommand command) {
        return switch (command) {
            case Campaign campaign -> campaign(at, campaign);
            case Proclaim proclaim -> proclaim(at, proclaim);
            case Resign resign -> resign(at, resign);
            case Transfer transfer -> transfer(at, transfer);
            case Withdraw withdraw -> withdraw(at, withdraw);
            case Claim claim -> claim(at, claim);
        };
    }

    private CommandOutcome<ElectionResult> campaign(Stamp at, Campaign command) {
        var election = table.elections.get(command.election());
        var candidate = command.candidate();
        if (election != null && election.leader != null && election.isLedBy(candidate)) {
            return CommandOutcome.of(new ElectionResult.Leads(election.leader.term()));
        }
        var mine = election == null ? null : election.waiter(candidate);
        if (mine != null) {
            return CommandOutcome.of(new ElectionResult.Busy(mine.ticket()));
        }
        if (table.sessionIndex.count(candidate.session()) >= ElectionLimits.SESSION_ROWS_MAX) {
            return refused(Reason.SESSION_ROWS_MAX);
        }
        if (election == null) {
            return elected(at, command);
        }
        if (command.waitMillis() == 0) {
            return CommandOutcome.of(new ElectionResult.Taken(election.queue.size()));
        }
        if (election.queue.size() >= ElectionLimits.CANDIDATES_MAX) {
            return refused(Reason.CANDIDATES_MAX);
        }
        var waiter = new ElectionWaiter(
                new TicketId(at.sequence()),
                candidate,
                command.value(),
                command.priority(),
                at.millis(),
                at.millis() + command.waitMillis(),
                command.claimMillis());
        table.add(election, waiter);
        return CommandOutcome.of(new ElectionResult.Waiting(waiter.ticket()));
    }

    private CommandOutcome<ElectionResult> elected(Stamp at, Campaign command) {
        if (table.elections.size() >= ElectionLimits.ELECTIONS_MAX) {
            return refused(Reason.ELECTIONS_MAX);
        }
        var term = new ElectionTerm(at.sequence());
        var leader = new ElectionLeader(
                command.candidate(), term, command.value(), command.priority(), at.millis(), true, 0, null);
        var events = new ArrayList<Event>();
        table.elect(at, table.begin(command.election()), leader, events);
        return new CommandOutcome<>(new ElectionResult.Elected(command.election(), command.candidate(), term), events);
    }

    private CommandOutcome<ElectionResult> proclaim(Stamp at, Proclaim command) {
        var election = table.elections.get(command.election());
        var leader = election == null ? null : election.leader;
        if (election == null || leader == null || !leads(leader, command.session(), command.term())) {
            return refused(Reason.NOT_LEADING);
        }
        var events = new ArrayList<Event>();
        table.claim(at, election, leader, events);
        table.lead(election, leader.asClaimed().withValue(command.value()));
        election.version = at.sequence();
        events.add(new ElectionEvent.Proclaimed(election.name, leader.candidate(), leader.term(), command.value()));
        return new CommandOutcome<>(new ElectionResult.Proclaimed(), events);
    }

    private static boolean leads(ElectionLeader leader, SessionId session, ElectionTerm term) {
        return leader.candidate().session().equals(session) && leader.term().equals(term);
    }

    private CommandOutcome<ElectionResult> resign(Stamp at, Resign command) {
        var election = table.elections.get(command.election());
        var leader = election == null ? null : election.leader;
        if (election == null || leader == null || !leads(leader, command.session(), command.term())) {
            return refused(Reason.NOT_LEADING);
        }
        var events = new ArrayList<Event>();
        resign(at, election, leader, events);
        table.electNext(at, election, events);
        return new CommandOutcome<>(new ElectionResult.Resigned(), events);
    }

    private void resign(Stamp at, Election election, ElectionLeader leader, List<Event> events) {
        table.endTerm(at, election, leader, ElectionTicketState.WITHDRAWN);
        events.add(new ElectionEvent.Resigned(election.name, leader.candidate(), leader.term()));
    }

    private CommandOutcome<ElectionResult> transfer(Stamp at, Transfer command) {
        var election = table.elections.get(command.election());
        var leader = election == null ? null : election.leader;
        if (election == null || leader == null || !leads(leader, command.session(), command.term())) {
            return refused(Reason.NOT_LEADING);
        }
        var successor = election.firstNamed(command.to());
        if (successor == null) {
            return refused(Reason.NO_CANDIDATE);
        }
        var events = new ArrayList<Event>();
        resign(at, election, leader, events);
        table.promote(at, election, successor, events);
        return new CommandOutcome<>(
                new ElectionResult.Transferred(successor.candidate(), new ElectionTerm(at.sequence())), events);
    }

    private CommandOutcome<ElectionResult> withdraw(Stamp at, Withdraw command) {
        var candidacy = table.tickets.waiting(command.ticket());
        if (candidacy == null) {
            return withdrawElected(at, command);
        }
        if (!candidacy.waiter().candidate().session().equals(command.session())) {
            return refused(Reason.NOT_OWNER);
        }
        var events = new ArrayList<Event>();
        table.endWait(candidacy, ElectionTicketState.WITHDRAWN, events);
        return new CommandOutcome<>(new ElectionResult.Withdrawn(false), events);
    }

    private CommandOutcome<ElectionResult> withdrawElected(Stamp at, Withdraw command) {
        var leader = table.leaderOf(command.ticket());
        var past = table.tickets.ended(command.ticket());
        if (leader == null) {
            return past == null
                    ? refused(Reason.UNKNOWN_TICKET)
                    : past.candidate().session().equals(command.session())
                            ? CommandOutcome.of(new ElectionResult.Withdrawn(false))
                            : refused(Reason.NOT_OWNER);
        }
        if (!leader.candidate().session().equals(command.session())) {
            return refused(Reason.NOT_OWNER);
        }
        var election = past == null ? table.tickets.unclaimed(command.ticket()) : table.elections.get(past.election());
        if (election == null) {
            throw new IllegalStateException("a leader without an election: " + leader);
        }
        var events = new ArrayList<Event>();
        resign(at, election, leader, events);
        table.tickets.end(new EndedElectionTicket(
                command.ticket(), election.name, leader.candidate(), ElectionTicketState.WITHDRAWN, leader.term()));
        table.electNext(at, election, events);
        return new CommandOutcome<>(new ElectionResult.Withdrawn(true), events);
    }

    private CommandOutcome<ElectionResult> claim(Stamp at, Claim command) {
        if (table.tickets.waiting(command.ticket()) != null) {
            return refused(Reason.NOT_ELECTED);
        }
        var election = table.tickets.unclaimed(command.ticket());
        var past = table.tickets.ended(command.ticket());
        var leader = table.leaderOf(command.ticket());
        if (leader == null) {
            return refused(past == null ? Reason.UNKNOWN_TICKET : Reason.NOT_ELECTED);
        }
        if (!leader.candidate().session().equals(command.session())) {
            return refused(Reason.NOT_OWNER);
        }
        var events = new ArrayList<Event>();
        if (election != null) {
            table.claim(at, election, leader, events);
        }
        return new CommandOutcome<>(new ElectionResult.Claimed(leader.term()), events);
    }

    private static CommandOutcome<ElectionResult> refused(Reason reason) {
        return CommandOutcome.of(new Refused(reason));
    }

    @Override
    public List<Event> sessionEnded(Stamp at, SessionId session) {
        var events = new ArrayList<Event>();
        for (var ticket : List.copyOf(table.sessionIndex.waits(session))) {
            table.endWait(table.waiting(ticket), ElectionTicketState.SESSION_ENDED, events);
        }
        var left = new TreeSet<ElectionName>();
        for (var name : List.copyOf(table.sessionIndex.holds(session).keySet())) {
            var election = table.named(name);
            var leader = election.leader;
            if (leader != null) {
                table.endTerm(at, election, leader, ElectionTicketState.SESSION_ENDED);
                events.add(new ElectionEvent.Lost(
                        name, leader.candidate(), leader.term(), ElectionEvent.Cause.SESSION_ENDED));
                left.add(name);
            }
        }
        left.forEach(name -> table.electNext(at, table.named(name), events));
        return events;
    }

    @Override
    public List<Event> timePassed(Stamp at) {
        return table.timePassed(at);
    }

    @Override
    public OptionalLong nextDeadline() {
        long first = table.firstDeadline();
        return first == ElectionTable.NEVER ? OptionalLong.empty() : OptionalLong.of(first);
    }

    @Override
    public boolean uses(SessionId session) {
        return table.sessionIndex.has(session);
    }

    /** Read-only queries. */
    public ElectionQueries queries() {
        return new ElectionQueries(table);
    }

    /** How many elections have a leader. */
    public int electionCount() {
        return table.elections.size();
    }

    /** How many candidates wait in all elections. */
    public int candidateCount() {
        return table.tickets.waiting().size();
    }

    @Override
    public SessionIndex<?, ?> sessionIndex() {
        return table.sessionIndex;
    }

    @Override
    public @Nullable Result refusalBeyondShare(Command command, String principal) {
        return command instanceof Campaign campaign
                        && table.sessionIndex.hasFullShare(
                                principal, table.elections.size(), ElectionLimits.ELECTIONS_MAX)
                        && !table.elections.containsKey(campaign.election())
                ? new Refused(Reason.ELECTIONS_MAX)
                : null;
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(
                Limit.ELECTIONS,
                table.sessionIndex.largestPrincipal(),
                table.elections.size(),
                ElectionLimits.ELECTIONS_MAX);
        report.add(Limit.VACANT_VERSIONS, table.vacant.size(), ElectionLimits.VACANT_MAX);
        report.add(Limit.COMPLETED_TICKETS, table.tickets.ended().size(), ElectionLimits.ENDED_TICKETS_MAX);
        table.sessionIndex.reportUsage(report, ElectionLimits.SESSION_ROWS_MAX, heapBytes());
    }

    @Override
    public boolean growsBy(ElectionCommand command) {
        if (!(command instanceof Campaign campaign)) {
            return true;
        }
        var election = table.elections.get(campaign.election());
        return election == null
                || !(election.isLedBy(campaign.candidate()) || election.waiter(campaign.candidate()) != null);
    }

    @Override
    public long heapBytes() {
        return table.heapBytes();
    }

    @Override
    public void save(RowSink sink) {
        ElectionSnapshot.save(table, sink);
    }

    @Override
    public void load(RowSource source, int version) {
        ElectionSnapshot.load(table, source);
    }
}
