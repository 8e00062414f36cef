package io.holdfast.harness;

import io.holdfast.embedded.EmbeddedNode;
import io.holdfast.testing.Authority;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The startup settings of a cluster's nodes.
 *
 * @param jar the jar with which all nodes run as processes; null for embedded nodes
 * @param properties the properties of each node; {@code {node}} in a value is replaced by its name
 * @param access how the fixture connects to the nodes
 * @param environment additional environment variables
 * @param usesNames whether the nodes address each other by host names, which a {@link NameService} resolves
 */
public record ClusterPlan(
        String name,
        int nodes,
        @Nullable PackagedJar jar,
        Map<String, String> properties,
        ClientAccess access,
        Map<String, String> environment,
        boolean usesNames) {

    public ClusterPlan(String name, int nodes, Path jar, List<String> jvmOptions, Map<String, String> properties) {
        this(name, nodes, new PackagedJar(jar, jvmOptions), properties, ClientAccess.OPEN, Map.of(), false);
    }

    /** Full checks are frequent, so that they overlap with every fault; see {@link ProcessCluster#assertNoAlarm}. */
    public static ClusterPlan of(String name, int nodes) {
        var plan = new ClusterPlan(
                name, nodes, null, Map.of("holdfast.verify.interval", "15s"), ClientAccess.OPEN, Map.of(), false);
        return EmbeddedNode.isEnabled() ? plan : plan.asProcesses();
    }

    /** Runs the nodes as processes, for tests that send signals or cut the power. */
    public ClusterPlan asProcesses() {
        return new ClusterPlan(name, nodes, processJar(), properties, access, environment, usesNames);
    }

    boolean isEmbedded() {
        return jar == null;
    }

    /** The jar for a node that runs as a process. */
    public PackagedJar processJar() {
        return jar == null ? PackagedJar.prepared() : jar;
    }

    public ClusterPlan with(String property, Object value) {
        Map<String, String> more = new LinkedHashMap<>(properties);
        more.put(property, value.toString());
        return new ClusterPlan(name, nodes, jar, more, access, environment, usesNames);
    }

    public ClusterPlan watchedBy(ClientAccess watcher) {
        return new ClusterPlan(name, nodes, jar, properties, watcher, environment, usesNames);
    }

    ClusterPlan withEnvironment(Map<String, String> variables) {
        return new ClusterPlan(name, nodes, processJar(), properties, access, variables, usesNames);
    }

    /** Appends a JVM option, which overrides an earlier one. */
    public ClusterPlan withJvmOption(String option) {
        return new ClusterPlan(
                name, nodes, processJar().withOption(option), properties, access, environment, usesNames);
    }

    public ClusterPlan withNames() {
        return new ClusterPlan(name, nodes, processJar(), properties, access, environment, true)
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
