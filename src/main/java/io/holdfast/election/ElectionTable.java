package io.holdfast.election;

import io.holdfast.core.Deadlines;
import io.holdfast.core.Event;
import io.holdfast.core.HeapSize;
import io.holdfast.core.SessionIndex;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.core.TicketTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All elections with their leaders, candidates and deadlines, and the only methods that begin or end any of these. */
final class ElectionTable {

    static final long NEVER = Long.MAX_VALUE;

    /** Estimated heap size of an election with its leader, a candidate and an ended ticket, with short names. */
    private static final int ELECTION_HEAP_BYTES = 600;

    private static final int WAIT_HEAP_BYTES = 900;
    private static final int ENDED_HEAP_BYTES = 300;
    private static final ElectionTerm NONE = new ElectionTerm(0);

    final TreeMap<ElectionName, Election> elections = new TreeMap<>();
    /** The versions of elections that no longer have a leader, so that their observers see the vacancy. */
    final Map<ElectionName, Long> vacant = new LinkedHashMap<>();

    /** A candidate in the queue of an election. */
    record Candidacy(Election election, ElectionWaiter waiter) {}

    /** Waiting candidates, elections with an unclaimed leader, and ended tickets. */
    final TicketTable<Candidacy, Election, EndedElectionTicket> tickets =
            new TicketTable<>(ElectionLimits.ENDED_TICKETS_MAX);

    final SessionIndex<ElectionName, ElectionLeader> sessionIndex = new SessionIndex<>();
    long floor;
    private long valueBytes;

    private final Deadlines<ElectionName> claims = new Deadlines<>();

    /** The version of an election, whether it has a leader, is vacant, was dropped or never existed. */
    long version(ElectionName name) {
        var election = elections.get(name);
        return election != null ? election.version : vacant.getOrDefault(name, floor);
    }

    Election named(ElectionName name) {
        var election = elections.get(name);
        if (election == null) {
            throw new IllegalStateException("no leader of " + name);
        }
        return election;
    }

    Candidacy waiting(TicketId ticket) {
        var candidacy = tickets.waiting(ticket);
        if (candidacy == null) {
            throw new IllegalStateException("no such wait: " + ticket);
        }
        return candidacy;
    }

    /** Sets the leader of an election, or the same leader with another value. This is the only method that does so. */
    void lead(Election election, @Nullable ElectionLeader leader) {
        valueBytes += valueBytes(leader) - valueBytes(election.leader);
        election.leader = leader;
    }

    private static long valueBytes(@Nullable ElectionLeader leader) {
        return leader == null ? 0 : HeapSize.of(leader.value());
    }

    long heapBytes() {
        return (long) elections.size() * ELECTION_HEAP_BYTES
                + (long) tickets.waiting().size() * WAIT_HEAP_BYTES
                + (long) tickets.ended().size() * ENDED_HEAP_BYTES
                + valueBytes;
    }

    Election begin(ElectionName name) {
        var election = new Election(name, version(name));
        vacant.remove(name);
        elections.put(name, election);
        return election;
    }

    void add(Election election, ElectionWaiter waiter) {
        election.add(waiter);
        tickets.addWaiting(waiter.ticket(), new Candidacy(election, waiter), waiter.untilMillis());
        sessionIndex.addWait(waiter.candidate().session(), waiter.ticket(), 1);
    }

    private void remove(Election election, ElectionWaiter waiter) {
        election.remove(waiter);
        tickets.removeWaiting(waiter.ticket());
        sessionIndex.removeWait(waiter.candidate().session(), waiter.ticket(), 1);
    }

    /** Begins the term of a leader. This is the only method that does so. */
    void elect(Stamp at, Election election, ElectionLeader leader, List<Event> events) {
        if (election.leader != null) {
            throw new IllegalStateException("INV-1: " + election.name + " already has a leader");
        }
        install(election, leader);
        election.version = at.sequence();
        events.add(new ElectionEvent.Elected(election.name, leader.candidate(), leader.term()));
    }

    void install(Election election, ElectionLeader leader) {
        lead(election, leader);
        sessionIndex.addHold(leader.candidate().session(), election.name, leader);
        if (!leader.claimed() && leader.ticket() != null) {
            tickets.addUnclaimed(leader.ticket(), election);
            claims.set(election.name, leader.claimUntilMillis());
        }
    }

    /** Makes a waiting candidate the leader. This is the only method that does so. */
    void promote(Stamp at, Election election, ElectionWaiter waiter, List<Event> events) {
        remove(election, waiter);
        events.add(new ElectionEvent.WaitEnded(
                waiter.ticket(), election.name, waiter.candidate(), ElectionTicketState.ELECTED));
        var leader = new ElectionLeader(
                waiter.candidate(),
                new ElectionTerm(at.sequence()),
                waiter.value(),
                waiter.priority(),
                at.millis(),
                false,
                at.millis() + waiter.claimMillis(),
                waiter.ticket());
        elect(at, election, leader, events);
    }

    /** Elects the first candidate if there is no leader. An election without candidates becomes vacant. */
    void electNext(Stamp at, Election election, List<Event> events) {
        if (election.leader != null) {
            return;
        }
        if (!election.queue.isEmpty()) {
            promote(at, election, election.queue.first(), events);
            return;
        }
        elections.remove(election.name);
        vacant.put(election.name, election.version);
        if (vacant.size() > ElectionLimits.VACANT_MAX) {
            var oldest = vacant.entrySet().iterator();
            floor = Math.max(floor, oldest.next().getValue());
            oldest.remove();
        }
    }

    void claim(Stamp at, Election election, ElectionLeader leader, List<Event> events) {
        if (leader.claimed() || leader.ticket() == null) {
            return;
        }
        lead(election, leader.asClaimed());
        election.version = at.sequence();
        claims.clear(election.name);
        tickets.end(ended(leader.ticket(), election, leader, ElectionTicketState.CLAIMED));
        events.add(new ElectionEvent.Claimed(election.name, leader.candidate(), leader.term()));
    }

    /**
     * Ends the term of a leader. This is the only method that does so. Afterwards the caller elects the next one.
     *
     * @param state the final state of the leader's ticket, if the leadership was not claimed
     */
    void endTerm(Stamp at, Election election, ElectionLeader leader, ElectionTicketState state) {
        lead(election, null);
        election.version = at.sequence();
        claims.clear(election.name);
        sessionIndex.removeHold(leader.candidate().session(), election.name);
        if (!leader.claimed() && leader.ticket() != null) {
            tickets.end(ended(leader.ticket(), election, leader, state));
        }
    }

    private static EndedElectionTicket ended(
            TicketId ticket, Election election, ElectionLeader leader, ElectionTicketState state) {
        return new EndedElectionTicket(ticket, election.name, leader.candidate(), state, leader.term());
    }

    /** Ends the wait of a candidate that was not elected. This is the only method that does so. */
    void endWait(Candidacy candidacy, ElectionTicketState state, List<Event> events) {
        var election = candidacy.election();
        var waiter = candidacy.waiter();
        remove(election, waiter);
        tickets.end(new EndedElectionTicket(waiter.ticket(), election.name, waiter.candidate(), state, NONE));
        events.add(new ElectionEvent.WaitEnded(waiter.ticket(), election.name, waiter.candidate(), state));
    }

    /** The leader that was elected with this ticket; null if it no longer leads. */
    @Nullable
    ElectionLeader leaderOf(TicketId ticket) {
        var past = tickets.ended(ticket);
        var election = past == null ? tickets.unclaimed(ticket) : elections.get(past.election());
        var leader = election == null ? null : election.leader;
        return leader != null && ticket.equals(leader.ticket()) ? leader : null;
    }

    /**
     * Handles expired deadlines in chronological order, even if called late; at the same instant claims end before
     * waits do.
     */
    List<Event> timePassed(Stamp at) {
        var events = new ArrayList<Event>();
        for (long due = firstDeadline(); due <= at.millis(); due = firstDeadline()) {
            var claim = claims.pollDue(due);
            var wait = claim == null ? tickets.pollTimeout(due) : null;
            if (claim != null) {
                endUnclaimedTerm(at, named(claim), events);
            }
            if (wait != null) {
                endWait(waiting(wait), ElectionTicketState.TIMED_OUT, events);
            }
        }
        return events;
    }

    private void endUnclaimedTerm(Stamp at, Election election, List<Event> events) {
        var leader = election.leader;
        if (leader == null) {
            throw new IllegalStateException("a claim without a leader: " + election.name);
        }
        endTerm(at, election, leader, ElectionTicketState.UNCLAIMED);
        events.add(new ElectionEvent.Lost(
                election.name, leader.candidate(), leader.term(), ElectionEvent.Cause.UNCLAIMED));
        electNext(at, election, events);
    }

    long firstDeadline() {
        return Math.min(claims.next().orElse(NEVER), tickets.nextTimeout().orElse(NEVER));
    }
}
