package io.holdfast.client;

import java.util.Map;

/** The requests with which an {@link Acquisition} joins and leaves a wait queue. */
interface TicketProtocol {

    /** Returns a request that is held at most briefly, so that its ticket is known and can be cancelled. */
    Change enqueue(Map<String, ?> body);

    Change cancel(ClientSession session, String ticket);

    /** Returns whether a grant expires unless it is claimed by reading its ticket. */
    boolean needsClaim();

    /** Returns the grant that an event announces, or null if the ticket must be read. */
    default JsonObject grantOf(JsonObject event) {
        return null;
    }

    /** Releases what a ticket was granted, after the server has forgotten the ticket. Runs as a cleanup. */
    default void releaseForgotten(ClientSession session) {}
}
