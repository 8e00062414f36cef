package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;

import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.PrivateFiles;
import io.holdfast.cli.core.Shell;
import io.holdfast.cli.security.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Starts the process of a local node with its addresses, its peers and its secrets. */
final class NodeStarter {

    private static final String AUTHENTICATION = "HOLDFAST_SECURITY_AUTHENTICATION";

    private final Checkout checkout;
    private final Invocation invocation;
    private final NodeJvm jvm;
    private final Variables variables;

    NodeStarter(Checkout checkout, Invocation invocation, NodeJvm jvm) {
        this.checkout = checkout;
        this.invocation = invocation;
        this.jvm = jvm;
        variables = new Variables(invocation.shell().environment());
    }

    /** Fails unless the node could serve at the ports and paths that this program uses. */
    void checkEndpoints(LocalNode node) {
        requireDefault("", "SERVER_SERVLET_CONTEXT_PATH", "SERVER_SERVLET_CONTEXTPATH");
        requireDefault("/actuator", "MANAGEMENT_ENDPOINTS_WEB_BASE_PATH", "MANAGEMENT_ENDPOINTS_WEB_BASEPATH");
        if (variables.isSet("MANAGEMENT_SERVER_PORT")) {
            requireDefault(Integer.toString(node.httpPort()), "MANAGEMENT_SERVER_PORT");
        }
        if (NodeProbe.isListening(node.httpPort())) {
            throw failed(
                    "port " + node.httpPort() + " is in use by another process, such as a node of Compose: stop it,"
                            + " or start a separate cluster on other ports: " + upWith("HOLDFAST_HTTP_BASE=18080"));
        }
        if (NodeProbe.isListening(node.peerPort())) {
            throw failed("port " + node.peerPort() + " is in use by another process: stop it, or choose other ports: "
                    + upWith("HOLDFAST_PEER_BASE=17080"));
        }
    }

    private String upWith(String setting) {
        return Shell.isWindows() ? "add " + setting + " to .env" : setting + " " + checkout.name() + " up";
    }

    private void requireDefault(String expected, String... names) {
        for (var name : names) {
            if (!variables
                    .all()
                    .getOrDefault(name, expected)
                    .replaceFirst("/$", "")
                    .equals(expected)) {
                throw failed(name + " moves endpoints that " + checkout.name() + " needs: unset " + name
                        + ", or start the nodes with java -jar");
            }
        }
    }

    /** Saves the settings of the cluster, which the caller has locked, and starts the node. */
    void start(LocalNode node, ClusterFile cluster) throws IOException, InterruptedException {
        checkEndpoints(node);
        cluster.setAuthentication(variables.text(AUTHENTICATION, cluster.authentication()));
        cluster.save();
        var command = new ArrayList<>(jvm.command(node));
        command.addAll(List.of(
                "--server.address=" + LocalNode.HOST,
                "--server.port=" + node.httpPort(),
                "--holdfast.node.id=" + node.name(),
                "--holdfast.node.data-dir=" + node.data(),
                "--management.info.process.enabled=true"));
        command.addAll(membership(node, cluster));
        var shell = invocation.shell().withEnvironment(environment(cluster));
        node.start(shell.process(command).directory(checkout.root().toFile()));
    }

    /** Once the cluster has grown, founders that lose their disks must not form another. */
    private static List<String> membership(LocalNode node, ClusterFile cluster) {
        var founders = cluster.founders();
        boolean foundersAreMajority = founders.size() * 2 > cluster.members().size();
        if (founders.contains(node) && (!cluster.hasGrown() || (foundersAreMajority && node.hasData()))) {
            return List.of(members(founders));
        }
        var others = cluster.members().stream()
                .filter(other -> !other.equals(node))
                .map(LocalNode::peerAddress)
                .collect(Collectors.joining(","));
        return List.of(members(List.of(node)), "--holdfast.cluster.join=" + others);
    }

    private static String members(List<LocalNode> nodes) {
        return nodes.stream()
                .map(node -> node.name() + "/" + node.peerAddress() + "/" + node.url())
                .collect(Collectors.joining(",", "--holdfast.cluster.members=", ""));
    }

    private Map<String, String> environment(ClusterFile cluster) throws IOException {
        var environment = new HashMap<>(variables.all());
        if (!cluster.dataGroups().isEmpty()) {
            environment.put("HOLDFAST_DATA_GROUPS", cluster.dataGroups());
        }
        if (!cluster.authentication().isEmpty()) {
            environment.put(AUTHENTICATION, cluster.authentication());
        }
        if (cluster.authentication().equalsIgnoreCase("required")) {
            var secret = checkout.state().resolve("secret");
            provide(environment, "HOLDFAST_SECURITY_CLUSTER_SECRET", secret, Secrets::clusterSecret);
            provide(environment, "HOLDFAST_SECURITY_ADMIN_KEY", checkout.adminKey(), () -> Secrets.apiKey() + "\n");
        }
        return environment;
    }

    /** Gives the node a generated secret, unless the user provides one. */
    private void provide(Map<String, String> environment, String name, Path file, Supplier<String> generator)
            throws IOException {
        if (!variables.isSet(name) && !variables.isSet(name + "_FILE")) {
            if (file.toFile().length() == 0) {
                PrivateFiles.write(file, generator.get());
            }
            environment.put(name + "_FILE", file.toString());
        }
    }
}
