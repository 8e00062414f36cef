package io.holdfast.web.openapi;

/** Descriptions that the waiting operations of locks, semaphores and elections share. */
public final class TicketDocs {

    public static final String WAIT = "Long-poll timeout: 0s to 60s; values above 45s are treated as 45s";
    public static final String POLL = "Long-poll timeout while queued: 0s to 60s; values above 45s are treated as 45s";
    public static final String SESSION_TTL =
            "How long the implicit session lives without a keepalive: 2s to 1h, by default 30s";

    private TicketDocs() {}
}
