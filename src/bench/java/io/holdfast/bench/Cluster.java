package io.holdfast.bench;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A running cluster of a measured system.
 *
 * @param version the version that the system reports
 * @param pids the server process ids; empty if they are remote or unknown
 * @param endpoints the node addresses; may be empty if only {@code clients} connect to them
 * @param clients creates a client for a given lock name
 */
record Cluster(String version, List<Long> pids, List<Endpoint> endpoints, Function<String, LockClient> clients) {

    Cluster(String version, List<Long> pids, Function<String, LockClient> clients) {
        this(version, pids, List.of(), clients);
    }

    /** A cluster of a system that has no {@link LockClient}. */
    Cluster(String version, List<Long> pids, List<Endpoint> endpoints) {
        this(version, pids, endpoints, lock -> {
            throw new UnsupportedOperationException("this system has no raw lock client");
        });
    }

    /** The process id of a node; empty unless the process ids of all nodes are known. */
    Optional<Long> pidOf(Endpoint node) {
        return pids.size() == endpoints.size() && endpoints.contains(node)
                ? Optional.of(pids.get(endpoints.indexOf(node)))
                : Optional.empty();
    }
}
