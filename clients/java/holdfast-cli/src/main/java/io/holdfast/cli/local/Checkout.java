package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;

import io.holdfast.cli.core.CommandArea;
import io.holdfast.cli.core.Installation;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The program as {@code ./holdfast} runs it: with a local cluster, and with the settings of {@code .env}.
 *
 * @param root the directory of the script
 */
public record Checkout(Path root) implements Installation {

    private static final int COMPOSE_NODES = 3;

    private static final String HELP = """
            NODE is n1, n2, ... (or 1, 2, ...). Data and logs are under .holdfast/, one directory for each node.

            Variables, from the environment or else from a file .env beside this script:
              HOLDFAST_HTTP_BASE=8080   node n1 listens at 8081, n2 at 8082, ...
              HOLDFAST_PEER_BASE=7080   the same for Raft: 7081, 7082, ...
              HOLDFAST_JAVA_OPTS        options for the JVM of a node (default: -XX:+UseSerialGC -XX:TieredStopAtLevel=1
                                        -Xmx512m; without the second option, startup is slower but throughput is higher)
              HOLDFAST_UP_SECONDS=180   how long to wait for a leader
              HOLDFAST_DOWN_SECONDS=45  how long to wait for a node to stop, before it is killed
              HOLDFAST_JAR              run this jar instead of building target/holdfast.jar; an extracted jar runs in place
              HOLDFAST_URL              for client commands such as lock, queue and cache: the nodes to use, separated by
                                        commas (default: the local cluster, or else the nodes of Compose)
              HOLDFAST_..., SPRING_...  any property of the server, e.g. HOLDFAST_ROUTING=forward; takes effect when a node
                                        starts, but HOLDFAST_DATA_GROUPS (default: 1) when the cluster is formed. The cluster
                                        remembers HOLDFAST_SECURITY_AUTHENTICATION until another value is given
              JAVA_HOME                 the JDK 25 to use (default: that of java on the PATH)
            """;

    @Override
    public String name() {
        return Shell.isWindows() ? ".\\holdfast" : "./holdfast";
    }

    @Override
    public List<CommandArea> areas() {
        return List.of(
                CommandArea.of(
                        "Local cluster",
                        "up status logs stop kill start wipe node down clean backup",
                        UpCommand.class,
                        LocalStatusCommand.class,
                        ShutdownCommands.class,
                        NodeCommands.class,
                        MembershipCommands.class,
                        LogsCommand.class),
                CommandArea.of("Scripts", "demo bench prove", ScriptCommands.class));
    }

    @Override
    public String help() {
        return HELP;
    }

    @Override
    public Shell prepare(Shell shell, Output output) throws IOException {
        return shell.withEnvironment(EnvFile.apply(root.resolve(".env"), shell.environment(), output::warn));
    }

    @Override
    public boolean usesCurrentContext() {
        return false;
    }

    /** Without a local cluster, these are the nodes that Compose publishes. */
    @Override
    public List<String> defaultNodes(Shell shell) throws IOException {
        var variables = new Variables(shell.environment());
        var cluster = new ClusterFile(state(), variables);
        if (!cluster.members().isEmpty()) {
            return cluster.members().stream().map(LocalNode::url).toList();
        }
        var published = new ArrayList<String>();
        for (int number = 1; number <= COMPOSE_NODES; number++) {
            int port = variables.number(
                    "HOLDFAST_PORT_" + number, cluster.node("n" + number).httpPort());
            if (NodeProbe.isListening(port)) {
                published.add("http://" + LocalNode.HOST + ":" + port);
            }
        }
        if (published.isEmpty()) {
            throw failed(
                    "there is no local cluster yet: start one with " + name() + " up, or with docker compose up -d");
        }
        return published;
    }

    @Override
    public String defaultKey() throws IOException {
        return Files.exists(adminKey()) ? Files.readString(adminKey()).strip() : "";
    }

    @Override
    public Path serverJar(Invocation invocation) throws IOException, InterruptedException {
        return new ServerBuild(this, invocation).jar();
    }

    /** The directory with the settings, data and logs of the local cluster. */
    Path state() {
        return root.resolve(".holdfast");
    }

    Path adminKey() {
        return state().resolve("admin-key");
    }

    /** The directory of the build. It is not the root if the script is a symbolic link. */
    Path sources() throws IOException {
        var script = root.resolve("holdfast");
        return Files.isSymbolicLink(script) ? script.toRealPath().resolve("..").normalize() : root;
    }
}
