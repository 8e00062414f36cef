package io.holdfast.core;

import org.jspecify.annotations.Nullable;

/**
 * The owner of a hold or of a wait queue position: a session and a name within it, so that two threads of one session
 * are two owners.
 *
 * @param name a label chosen by the client; empty stands for the session as a whole
 */
public record Owner(SessionId session, String name) implements Comparable<Owner> {

    public static final int NAME_LENGTH_MAX = 255;

    /** The owner that sorts before all others. */
    public static final Owner FIRST = new Owner(new SessionId(0, 0), "");

    public Owner {
        checkName(name);
    }

    /**
     * Called by the constructors of commands: an invalid name that got as far as a machine would throw there and stop
     * the node.
     */
    public static void checkName(@Nullable String name) {
        if (name != null && name.length() > NAME_LENGTH_MAX) {
            throw new IllegalArgumentException("an owner's name must have at most " + NAME_LENGTH_MAX + " characters");
        }
        Text.check("an owner's name", name);
    }

    @Override
    public int compareTo(Owner other) {
        int bySession = session.compareTo(other.session);
        return bySession != 0 ? bySession : name.compareTo(other.name);
    }
}
