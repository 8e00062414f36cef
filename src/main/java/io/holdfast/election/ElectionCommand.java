package io.holdfast.election;

import io.holdfast.core.Bounds;
import io.holdfast.core.Command;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;

/** The commands of elections. */
public sealed interface ElectionCommand extends Command {

    /**
     * Campaigns for leadership: becomes the leader if there is none, or else waits as a candidate. Candidates are
     * elected by priority, the greatest first, and among equals in order of arrival.
     *
     * @param value published to observers once the candidate leads
     * @param waitMillis how long to wait as a candidate; 0 does not wait
     * @param claimMillis how soon the leadership must be claimed after a wait before it passes to the next candidate
     */
    record Campaign(
            ElectionName election, Candidate candidate, String value, int priority, long waitMillis, long claimMillis)
            implements ElectionCommand {

        public Campaign {
            ElectionLimits.checkValue(value);
            Bounds.check("priority", priority, -ElectionLimits.PRIORITY_MAX, ElectionLimits.PRIORITY_MAX);
            Bounds.checkMillis("wait", waitMillis, 0, ElectionLimits.WAIT_MILLIS_MAX);
            Bounds.checkMillis("claim", claimMillis, ElectionLimits.CLAIM_MILLIS_MIN, ElectionLimits.CLAIM_MILLIS_MAX);
        }

        @Override
        public SessionId session() {
            return candidate.session();
        }

        @Override
        public boolean needsRoom() {
            return true;
        }
    }

    /** Changes the value that the leader publishes. */
    record Proclaim(ElectionName election, SessionId session, ElectionTerm term, String value)
            implements ElectionCommand {

        public Proclaim {
            ElectionLimits.checkValue(value);
        }
    }

    /** Gives up leadership; the first candidate is elected in the same step. */
    record Resign(ElectionName election, SessionId session, ElectionTerm term) implements ElectionCommand {}

    /** Gives up leadership to the first candidate with this name, which is elected in the same step. */
    record Transfer(ElectionName election, SessionId session, ElectionTerm term, String to) implements ElectionCommand {

        public Transfer {
            Candidate.checkName(to);
        }
    }

    /** Withdraws a candidate. If it was elected already, it resigns. */
    record Withdraw(TicketId ticket, SessionId session) implements ElectionCommand {}

    /**
     * Confirms the leadership of an elected candidate. It is committed before the client is notified of the election.
     */
    record Claim(TicketId ticket, SessionId session) implements ElectionCommand {}
}
