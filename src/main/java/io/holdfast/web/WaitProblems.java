package io.holdfast.web;

import java.util.stream.Stream;

/** Problems of requests that wait for a ticket, shared by locks, semaphores and elections. */
public final class WaitProblems {

    /** Not 408 or 504: browsers and other clients retry after those by themselves, and would wait again. */
    public static final ProblemType WAIT_TIMEOUT = new ProblemType("wait-timeout", 409, "The wait timed out");

    public static final ProblemType WAIT_CANCELLED = new ProblemType("wait-cancelled", 409, "The wait was cancelled");
    public static final ProblemType GRANT_UNCLAIMED =
            new ProblemType("grant-unclaimed", 409, "The grant was not claimed in time");
    public static final ProblemType OWNER_BUSY = new ProblemType("owner-busy", 409, "The owner is waiting already");
    public static final ProblemType TICKET_UNKNOWN = new ProblemType("ticket-unknown", 404, "There is no such ticket");

    public static final ProblemType NOT_YOURS =
            new ProblemType("not-yours", 409, "It belongs to another session or owner");
    public static final ProblemType WAITER_LIMIT = new ProblemType("waiter-limit", 429, "There are too many waiters");

    private WaitProblems() {}

    public static Problem timedOut(String detail, String ticket) {
        return Problem.of(WAIT_TIMEOUT, detail).with("ticket", ticket);
    }

    public static Problem cancelled(String ticket) {
        return Problem.of(WAIT_CANCELLED, "the wait was cancelled; send a new request to wait again")
                .with("ticket", ticket);
    }

    public static Problem unclaimed(String ticket) {
        return Problem.of(
                        GRANT_UNCLAIMED,
                        "the grant was not claimed by a poll within \"claim\", so it expired; request it again, and keep "
                                + "polling the ticket while you wait")
                .with("ticket", ticket);
    }

    /** Rarely seen: only a client that half-closed its connection receives this response. */
    public static Problem clientGone() {
        return Problem.of(
                GRANT_UNCLAIMED,
                "the client closed its side of the connection while it waited, so nothing was"
                        + " claimed for it; a grant passes to the next waiter unless the client retries within \"claim\"");
    }

    /** A hint for a request that is blocked by a holder of the same owner name, which most often is the same client. */
    public static String sameName(String owner, Stream<String> holders) {
        return !owner.isEmpty() && holders.anyMatch(owner::equals)
                ? "; if that " + owner
                        + " is you, send the \"session\" that came with the grant: an owner is a name within a"
                        + " session"
                : "";
    }

    public static Problem busy(String owner, String ticket) {
        return Problem.of(
                        OWNER_BUSY,
                        owner + " is already waiting for this; poll or cancel ticket " + ticket
                                + ", or use another name")
                .with("ticket", ticket);
    }

    public static Problem notYours(String what) {
        return Problem.of(
                NOT_YOURS,
                what + " belongs to another session or owner; only they can use it, with their \"session\" and owner");
    }

    public static Problem tooManyWait(String what, int limit) {
        return Problem.of(WAITER_LIMIT, limit + " requests wait for " + what + ", which is the limit; try again later")
                .with("limit", limit);
    }

    public static Problem unknownTicket() {
        return Problem.of(TICKET_UNKNOWN, "there is no such ticket, or its wait ended long ago; request it again");
    }

    public static Problem sessionEnded(String session) {
        return Problem.of(
                        ProblemType.SESSION_GONE,
                        "the session ended while it waited; send keepalives when waiting longer than the session's ttl")
                .with("session", session);
    }

    /** The problem for a ticket that cannot be cancelled because it belongs to another session or is unknown. */
    public static Problem notCancelled(boolean foreign) {
        return foreign ? notYours("the ticket") : unknownTicket();
    }
}
