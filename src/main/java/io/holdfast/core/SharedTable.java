package io.holdfast.core;

import org.jspecify.annotations.Nullable;

/** A machine whose resources are held by sessions, and whose capacity all principals share. */
public interface SharedTable {

    SessionIndex<?, ?> sessionIndex();

    /**
     * The rejection of a command that would add a resource although its principal {@link SessionIndex#hasFullShare has
     * its full share}; null for any other command.
     */
    default @Nullable Result refusalBeyondShare(Command command, String principal) {
        return null;
    }
}
