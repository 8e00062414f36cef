package io.holdfast.web.ticket;

import io.holdfast.core.Command;
import io.holdfast.core.SessionId;
import io.holdfast.core.Topic;
import io.holdfast.web.ResourcePath;
import org.jspecify.annotations.Nullable;

/**
 * The state of a ticket at one moment: whether it still waits, and how to claim what it was granted. {@link TicketWaits} polls
 * it.
 */
public interface AwaitedTicket {

    /** The session that owns the ticket; null if no session does, or if there is no such ticket. */
    default @Nullable SessionId session() {
        return null;
    }

    /** Whether the ticket is still waiting, so that there is no result to return yet. */
    boolean isWaiting();

    /** The command that must be committed before the grant is returned to the client; null if there is nothing to claim. */
    @Nullable
    Command claim();

    /** The path at which the client polls the ticket; empty if its grants need no claim. */
    default String path() {
        return "";
    }

    /** The command that releases exactly the grant that was claimed; null if that is not possible. */
    default @Nullable Command giveBack() {
        return null;
    }

    /** The path of a ticket below the resource that it waits for. */
    static String path(String collection, String name, Topic ticket) {
        return ResourcePath.of(collection, name, "tickets", ticket).toString();
    }
}
