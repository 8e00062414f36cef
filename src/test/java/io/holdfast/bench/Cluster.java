package io.holdfast.bench;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A running cluster of a system.
 *
 * @param version the version that it reports
 * @param pids its processes; empty if they are not on this machine or not known
 * @param endpoints where its nodes listen; only needed for workloads other than locks
 * @param clients creates a client for the lock of this name
 */
record Cluster(String version, List<Long> pids, List<Endpoint> endpoints, Function<String, LockClient> clients) {

    Cluster(String version, List<Long> pids, Function<String, LockClient> clients) {
        this(version, pids, List.of(), clients);
    }

    /** A cluster of a system that has no locks. */
    Cluster(String version, List<Long> pids, List<Endpoint> endpoints) {
        this(version, pids, endpoints, lock -> {
            throw new UnsupportedOperationException("this system has no locks");
        });
    }

    /** The process of a node, if those of all nodes are known. */
    Optional<Long> pidOf(Endpoint node) {
        return pids.size() == endpoints.size() && endpoints.contains(node)
                ? Optional.of(pids.get(endpoints.indexOf(node)))
                : Optional.empty();
    }
}
