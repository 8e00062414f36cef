package io.holdfast.process;

import io.holdfast.testing.Authority;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The startup settings of a cluster's nodes.
 *
 * @param properties the properties of each node; {@code {node}} in a value is replaced by its name
 * @param access how the fixture connects to the nodes
 * @param environment additional environment variables
 * @param usesNames whether the nodes address each other by host names, which a {@link NameService} resolves
 */
public record ClusterPlan(
        String name,
        int nodes,
        Path jar,
        List<String> jvmOptions,
        Map<String, String> properties,
        ClientAccess access,
        Map<String, String> environment,
        boolean usesNames) {

    ClusterPlan(String name, int nodes, Path jar, List<String> jvmOptions, Map<String, String> properties) {
        this(name, nodes, jar, jvmOptions, properties, ClientAccess.OPEN, Map.of(), false);
    }

    /** Full checks are frequent, so that they overlap with every fault; see {@link ProcessCluster#assertNoAlarm}. */
    public static ClusterPlan of(String name, int nodes) {
        var jar = PackagedJar.prepared();
        return new ClusterPlan(name, nodes, jar.path(), jar.jvmOptions(), Map.of("holdfast.verify.interval", "15s"));
    }

    public ClusterPlan with(String property, Object value) {
        Map<String, String> more = new LinkedHashMap<>(properties);
        more.put(property, value.toString());
        return new ClusterPlan(name, nodes, jar, jvmOptions, more, access, environment, usesNames);
    }

    public ClusterPlan watchedBy(ClientAccess watcher) {
        return new ClusterPlan(name, nodes, jar, jvmOptions, properties, watcher, environment, usesNames);
    }

    ClusterPlan withEnvironment(Map<String, String> variables) {
        return new ClusterPlan(name, nodes, jar, jvmOptions, properties, access, variables, usesNames);
    }

    /** Appends a JVM option, which overrides an earlier one. */
    ClusterPlan withJvmOption(String option) {
        var options = Stream.concat(jvmOptions.stream(), Stream.of(option)).toList();
        return new ClusterPlan(name, nodes, jar, options, properties, access, environment, usesNames);
    }

    ClusterPlan withNames() {
        return new ClusterPlan(name, nodes, jar, jvmOptions, properties, access, environment, true)
                .with("holdfast.security.trusted-network", true);
    }

    /** Uses mutual TLS between the nodes, with an SSL bundle named {@code node}. */
    public ClusterPlan withPeerTls(Authority authority) {
        var bundle = "spring.ssl.bundle.pem.node.";
        return with(bundle + "keystore.certificate", "file:" + authority.certificate("{node}"))
                .with(bundle + "keystore.private-key", "file:" + authority.key("{node}"))
                .with(bundle + "truststore.certificate", "file:" + authority.root())
                .with("holdfast.tls.bundle", "node");
    }

    /** Uses small snapshots and segments, so that faults occur while they are being written and deleted. */
    public ClusterPlan withShortLog() {
        return with("holdfast.raft.snapshot-threshold", 1_000)
                .with("holdfast.raft.purge-gap", 100)
                .with("holdfast.raft.segment-size", "256KB");
    }
}
