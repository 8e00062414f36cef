package io.holdfast.core;

import org.jspecify.annotations.Nullable;

/** A request to change the state of a {@link Machine}. Commands are records, validated by their constructors. */
public interface Command {

    /** The version condition that always matches. A positive number requires exactly that version. */
    long ANY_VERSION = -1;
    /** The version condition that matches if the target exists. Catalogs do not support it. */
    long SOME_VERSION = -2;
    /** The version condition that matches if the target does not exist. */
    long NO_VERSION = 0;

    /** The session on whose behalf the command is made; it must be alive when the command is applied. */
    default @Nullable SessionId session() {
        return null;
    }

    /**
     * Whether the command may enlarge the state. While a node has no room for more, such commands are rejected before
     * they reach the log.
     */
    default boolean needsRoom() {
        return false;
    }

    /** An estimate of the bytes that applying the command stores, if it makes several copies of its content; otherwise 0. */
    default long copiedBytes() {
        return 0;
    }

    /**
     * The smallest sequence that the step applying this command may have. Skipped sequences are never used in this
     * group.
     */
    default long sequenceMin() {
        return 0;
    }

    /** Reports the locks, queues or cache entries that the command addresses on behalf of a client. */
    default void countResources(ResourceCounter counter) {}
}
