package io.holdfast.bench;

import java.util.List;

/**
 * A running cluster of a measured system.
 *
 * @param version the version that the system reports
 * @param pids the server process ids; empty if they are remote or unknown
 * @param endpoints the addresses to which clients connect
 */
record Cluster(String version, List<Long> pids, List<Endpoint> endpoints) {}
