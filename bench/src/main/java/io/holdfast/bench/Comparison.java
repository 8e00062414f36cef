package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * One kind of load, and the systems that are measured under it.
 *
 * @param name the name in the results, which is unique within a command
 * @param unit what is counted, in the plural
 * @param burnInSlice the slice of the {@link BurnIn} for a JVM that has run the earlier comparisons
 * @param coldStart whether Holdfast's first minutes after its start and after a leader change are measured
 */
record Comparison(
        String name,
        String unit,
        List<Integer> clients,
        int burnInClients,
        Duration burnInSlice,
        boolean coldStart,
        List<Side> sides) {

    /** Runs clients against a cluster. */
    interface Load {

        /** @throws IOException if any operation has failed */
        Measurement run(int clients, Duration warmup, Duration measure) throws IOException, InterruptedException;

        /** Closes what the runs have shared. */
        default void close() {}
    }

    /** Connects the clients, and writes the initial data that a load needs. */
    interface Preparation {
        Load on(Cluster cluster) throws IOException, InterruptedException;
    }

    /** A system with its load. Consecutive comparisons share the cluster of a system. */
    record Side(Contender contender, Preparation preparation) {

        String name() {
            return contender.name();
        }
    }

    Comparison without(Set<String> systems) {
        var left = sides.stream().filter(side -> !systems.contains(side.name())).toList();
        return new Comparison(name, unit, clients, burnInClients, burnInSlice, coldStart, left);
    }

    Comparison withoutColdStart() {
        return new Comparison(name, unit, clients, burnInClients, burnInSlice, false, sides);
    }
}
