package io.holdfast.bench;

import java.io.IOException;
import java.util.Optional;

/** A system that can be measured on this machine: Holdfast or a peer. */
interface Contender {

    /** The name on the command line and in the results. */
    String name();

    /** Whether the system runs on a JVM, and therefore needs minutes of load for JIT compilation. */
    default boolean runsOnJvm() {
        return true;
    }

    /** Installation instructions if the system is not available on this machine; otherwise empty. */
    default Optional<String> missing() {
        return Optional.empty();
    }

    /**
     * Starts a new cluster on loopback and waits until it is ready. Its nodes write only to {@code nodes.directory()}.
     */
    Cluster start(Nodes nodes) throws IOException, InterruptedException;
}
