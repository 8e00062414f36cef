package io.holdfast.election;

import io.holdfast.core.Result;
import io.holdfast.core.TicketId;

/** The results of {@link ElectionCommand}s. */
public sealed interface ElectionResult extends Result {

    /** The candidate was elected. */
    record Elected(ElectionName election, Candidate candidate, ElectionTerm term) implements ElectionResult {}

    /** The candidate waits for the leadership. */
    record Waiting(TicketId ticket) implements ElectionResult {}

    /** Another candidate leads, and the request does not wait. */
    record Taken(int candidates) implements ElectionResult {}

    /** The candidate already waits with this ticket. */
    record Busy(TicketId ticket) implements ElectionResult {}

    /** The candidate already leads in this term. */
    record Leads(ElectionTerm term) implements ElectionResult {}

    record Proclaimed() implements ElectionResult {}

    record Resigned() implements ElectionResult {}

    /** The leadership was transferred to this candidate. */
    record Transferred(Candidate candidate, ElectionTerm term) implements ElectionResult {}

    /** The wait was cancelled; {@code resigned} is true if the candidate had been elected, and resigned. */
    record Withdrawn(boolean resigned) implements ElectionResult {}

    /** The leadership is claimed; claiming it again changes nothing. */
    record Claimed(ElectionTerm term) implements ElectionResult {}

    record Refused(Reason reason) implements ElectionResult {

        @Override
        public boolean isTemporary() {
            return reason == Reason.CANDIDATES_MAX
                    || reason == Reason.SESSION_ROWS_MAX
                    || reason == Reason.ELECTIONS_MAX;
        }
    }

    /** Why a command was refused. The order is part of the wire format: new reasons are added at the end. */
    enum Reason {
        /** The session does not lead in this term. */
        NOT_LEADING,
        /** No waiting candidate has this name. */
        NO_CANDIDATE,
        NOT_OWNER,
        UNKNOWN_TICKET,
        /** The candidate has not been elected, or no longer leads. */
        NOT_ELECTED,
        CANDIDATES_MAX,
        SESSION_ROWS_MAX,
        ELECTIONS_MAX
    }
}
