package io.holdfast.simulation.invariant;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Result;
import io.holdfast.core.SessionId;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.Replica;
import java.util.Arrays;

/** An invariant that is checked during a whole run. It receives every event that could violate it. */
public interface Invariant {

    /** Called when an entry is applied for the first time on any node. */
    default void happened(Seen seen) {}

    /** Called whenever any replica applies the entry at this index, including after a restart. */
    default void applied(Replica replica, int index, EntryOutcome entryOutcome) {}

    /** Called when a client receives the result of its request. */
    default void answered(IdempotencyKey key, Result result) {}

    /** Called when a keepalive response guarantees that the session lives until the given simulated real time. */
    default void promised(SessionId session, long untilMillis) {}

    /** Throws a violation unless {@code holds}. The message is built only then. */
    default void claim(boolean holds, String what, Object... evidence) {
        if (!holds) {
            throw new Violation(getClass().getSimpleName() + ": " + what + ": " + Arrays.asList(evidence));
        }
    }

    /** An invariant was violated. */
    final class Violation extends AssertionError {

        private static final long serialVersionUID = 1L;

        Violation(String message) {
            super(message);
        }
    }
}
