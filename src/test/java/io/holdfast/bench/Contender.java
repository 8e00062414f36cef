package io.holdfast.bench;

import java.io.IOException;
import java.util.Optional;

/** A system that can be measured on this machine: Holdfast, a peer, or the {@link Floor} server. */
interface Contender {

    /** The name on the command line and in the results. */
    String name();

    /** What one cycle does, and what its acknowledgements guarantee. */
    String cycle();

    /** False if an acknowledged lock can be lost although a majority of the nodes survives. */
    boolean consensus();

    /** Whether it gets faster for minutes under load, while its code is compiled. */
    default boolean runsOnJvm() {
        return true;
    }

    /** What to install, if it cannot be started on this machine. */
    Optional<String> missing();

    /** A fresh cluster on loopback that is ready to serve; its nodes write to {@code nodes.directory()} only. */
    Cluster start(Nodes nodes) throws IOException, InterruptedException;
}
