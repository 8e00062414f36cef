package io.holdfast.client;

import java.util.Set;

/**
 * Describes the loss of a {@link Grant}.
 *
 * @param names the names of the locks, the semaphore or the election
 * @param reason the cause of the loss
 * @param detail a human-readable explanation
 */
public record GrantLoss(Set<String> names, Reason reason, String detail) {

    /** The cause of a loss. */
    public enum Reason {
        /** Keepalives were not confirmed, so the client abandoned the session before it could expire. */
        UNCONFIRMED,
        /** The session has ended on the server, or the client was closed. */
        SESSION_ENDED,
        /** The lease has expired. */
        LEASE_ENDED,
        /** The server revoked the grant, for example because an operator force-released it. */
        TAKEN
    }

    public GrantLoss {
        names = Set.copyOf(names);
    }

    @Override
    public String toString() {
        return String.join(", ", names) + " lost: " + detail + "; acquire it again before using the protected resource";
    }
}
