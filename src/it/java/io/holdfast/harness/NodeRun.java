package io.holdfast.harness;

import java.time.Duration;
import java.util.OptionalInt;

/** One run of a {@link Node}, from its start to its exit. */
sealed interface NodeRun permits ProcessRun, EmbeddedRun {

    /** Begins a graceful shutdown. */
    void terminate();

    /** Ends the run abruptly, unless it has ended. Does not wait. */
    void kill();

    /** Returns whether the run has ended within the limit. */
    boolean awaitExit(Duration limit) throws InterruptedException;

    /** Empty while the node is running. */
    OptionalInt exitCode();

    /** The process that contains the node's threads. */
    long pid();
}
