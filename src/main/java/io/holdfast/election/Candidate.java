package io.holdfast.election;

import io.holdfast.core.SessionId;
import io.holdfast.core.Text;

/**
 * A candidate in an election: a session, and a name within it.
 *
 * @param name shown to observers, and used to choose the successor in a transfer
 */
public record Candidate(SessionId session, String name) {

    public Candidate {
        checkName(name);
    }

    /**
     * Commands check the names in their constructors, because an exception in the state machine would stop the node.
     */
    static void checkName(String name) {
        if (name.isEmpty() || name.length() > ElectionLimits.NAME_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "a candidate's name must have 1 to " + ElectionLimits.NAME_LENGTH_MAX + " characters");
        }
        Text.check("a candidate's name", name);
    }
}
