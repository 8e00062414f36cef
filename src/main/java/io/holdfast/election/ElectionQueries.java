package io.holdfast.election;

import io.holdfast.core.PrefixScan;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.election.ElectionCommand.Campaign;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read-only queries of the election state machine. Results are copies; call only on the thread that may read the
 * machine.
 */
public final class ElectionQueries {

    /** The maximum number of candidates that one result lists by default; the total counts are not capped. */
    public static final int SHOWN_MAX = 100;

    private final ElectionTable table;

    ElectionQueries(ElectionTable table) {
        this.table = table;
    }

    /** An election with its leader and candidates. An election without a leader is vacant, and has a version too. */
    public ElectionView inspect(ElectionName name) {
        return inspect(name, SHOWN_MAX);
    }

    /** An election with at most this many candidates. */
    public ElectionView inspect(ElectionName name, int limit) {
        var election = table.elections.get(name);
        return election == null
                ? new ElectionView(name, table.version(name), null, List.of(), 0)
                : view(election, limit);
    }

    private static ElectionView view(Election election, int limit) {
        return new ElectionView(
                election.name,
                election.version,
                election.leader,
                election.queue.stream().limit(limit).toList(),
                election.queue.size());
    }

    /** The state of a ticket; null if it never existed, or ended long ago. */
    public @Nullable ElectionTicketView ticket(TicketId ticket) {
        var candidacy = table.tickets.waiting(ticket);
        if (candidacy != null) {
            return waiting(candidacy.election(), candidacy.waiter());
        }
        var leader = table.leaderOf(ticket);
        var past = table.tickets.ended(ticket);
        if (past != null) {
            return new ElectionTicketView(ticket, past.state(), past.election(), past.candidate(), 0, leader);
        }
        var election = table.tickets.unclaimed(ticket);
        return election == null || leader == null
                ? null
                : new ElectionTicketView(
                        ticket, ElectionTicketState.ELECTED, election.name, leader.candidate(), 0, leader);
    }

    /**
     * The ticket with which the same candidate was elected with the same value, if the leadership is unclaimed, so that
     * a repeated request can claim it; null if there is none.
     */
    public @Nullable TicketId unclaimed(Campaign asked) {
        var election = table.elections.get(asked.election());
        var leader = election == null ? null : election.leader;
        return leader != null
                        && !leader.claimed()
                        && leader.candidate().equals(asked.candidate())
                        && leader.value().equals(asked.value())
                ? leader.ticket()
                : null;
    }

    private static ElectionTicketView waiting(Election election, ElectionWaiter waiter) {
        return new ElectionTicketView(
                waiter.ticket(),
                ElectionTicketState.WAITING,
                election.name,
                waiter.candidate(),
                election.queue.before(waiter).size() + 1,
                election.leader);
    }

    /** Lists the elections that have a leader, in order of name, after {@code after}. */
    public List<ElectionView> list(String prefix, @Nullable ElectionName after, int limit) {
        return PrefixScan.of(table.elections, prefix, after, ElectionName::new)
                .limit(limit)
                .map(election -> view(election, SHOWN_MAX))
                .toList();
    }

    /** The elections that the session leads, in order of name. */
    public List<ElectionView> ledBy(SessionId session) {
        return table.sessionIndex.holds(session).keySet().stream()
                .limit(SHOWN_MAX)
                .map(this::inspect)
                .toList();
    }

    /** The session's waiting candidates, the oldest first. */
    public List<ElectionTicketView> waitsOf(SessionId session) {
        var waits = new ArrayList<ElectionTicketView>();
        for (var ticket : table.sessionIndex.waits(session)) {
            var view = waits.size() == SHOWN_MAX ? null : ticket(ticket);
            if (view != null) {
                waits.add(view);
            }
        }
        return waits;
    }

    /** The total number of elections that the session leads; the list may be truncated. */
    public int holdCount(SessionId session) {
        return table.sessionIndex.holds(session).size();
    }

    /** The total number of the session's waits; the list may be truncated. */
    public int waitCount(SessionId session) {
        return table.sessionIndex.waits(session).size();
    }
}
