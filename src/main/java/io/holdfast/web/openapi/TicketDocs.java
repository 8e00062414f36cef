package io.holdfast.web.openapi;

/** Descriptions that the waiting operations of locks, semaphores and elections share. */
public final class TicketDocs {

    public static final String WAIT = "Long-poll timeout: 0s to 60s; values above 45s are treated as 45s";
    public static final String POLL =
            "Return 202 with a ticket if the request still waits after this time: 0s to 60s; values above 45s are treated"
                    + " as 45s. Without it, the response is the grant or a failure";
    public static final String SESSION_TTL =
            "How long the implicit session lives without a keepalive: 2s to 1h. By default 30s, or the longest lease"
                    + " of its holds if that is longer";

    private TicketDocs() {}
}
