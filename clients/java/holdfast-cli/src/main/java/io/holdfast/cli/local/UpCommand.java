package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;
import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.backup.BackupArchive;
import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts the local cluster, which it creates if necessary, either empty or from a backup. */
public final class UpCommand {

    private static final String NODES = "the size of a new cluster: 1, 3 or 5; default 3";
    private static final int DEFAULT_NODES = 3;
    private static final Duration FIRST_RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    private static final String EXAMPLES = """

            Try it:

              # acquire a lock, at any node
              curl -sL %1$s/api/v1/locks/demo/acquire -H 'Content-Type: application/json' -d '{"owner":"alice","ttl":"2m"}'

              # another client requests it%3$s: rejected, with the current holder
              curl -sL %2$s/api/v1/locks/demo/acquire -H 'Content-Type: application/json' -d '{"owner":"bob"}'

              # show the holder, from any node; then "%4$s kill %5$s" and show it again
              curl -s %2$s/api/v1/locks/demo
            """;

    /** The shells of Windows do not agree on how to quote JSON. */
    private static final String WINDOWS_EXAMPLES = """

            Try it:

              # hold a lock while a command runs, which shows the holder; then "%4$s kill %5$s" and try again
              %4$s lock demo --owner alice -- curl.exe -s %2$s/api/v1/locks/demo
            """;

    private final Invocation invocation;
    private final Output output;
    private final LocalCluster cluster;
    private final String self;

    public UpCommand(Invocation invocation) throws IOException {
        this.invocation = invocation;
        output = invocation.output();
        cluster = new LocalCluster(invocation);
        self = invocation.self();
    }

    @Command(name = "up", description = "build the server if necessary, start the nodes, and wait for a leader")
    public int up(@Option(names = "--nodes", paramLabel = "N", description = NODES) @Nullable String nodes)
            throws IOException, InterruptedException {
        var started = startNodes(size(nodes));
        if (!started.isEmpty()) {
            output.say("Started " + LocalCluster.names(started));
        }
        new ReadinessWait(invocation, cluster).forAllNodes();
        output.say(started.isEmpty() ? "It is already up." : "Holdfast is up.");
        var status = new LocalStatus(cluster, output);
        status.printNodes(FIRST_RESPONSE_TIMEOUT);
        boolean isAvailable = status.printSummary();
        if (started.isEmpty()) {
            return isAvailable ? 0 : CommandFailure.FAILED;
        }
        printExamples(status.leader());
        return 0;
    }

    /** Returns 0 if the option is not given. */
    private static int size(@Nullable String option) {
        if (option != null && !option.matches("[135]")) {
            throw misused("--nodes must be 1, 3 or 5");
        }
        return option == null ? 0 : Integer.parseInt(option);
    }

    /** Starts the nodes that are not running, and returns them. */
    private List<LocalNode> startNodes(int size) throws IOException, InterruptedException {
        try (var _ = cluster.lock()) {
            configure(size);
            for (var node : cluster.nodes()) {
                cluster.finishStopping(node);
            }
            var stopped = new ArrayList<>(cluster.nodes());
            stopped.removeAll(cluster.running());
            if (stopped.equals(cluster.nodes())) {
                stopped.forEach(cluster::checkEndpoints);
                cluster.jvm().installJar();
            }
            for (var node : stopped) {
                cluster.start(node);
            }
            return stopped;
        }
    }

    private void configure(int size) {
        var settings = cluster.settings();
        int founders = settings.founders().size();
        if (founders == 0) {
            settings.setFounders(size == 0 ? DEFAULT_NODES : size);
        } else if (size != 0 && size != founders) {
            throw failed("the local cluster was created with " + founders + " node(s). To resize it: " + self
                    + " node add, " + self + " node remove NODE");
        }
        if (cluster.nodes().stream().noneMatch(LocalNode::hasData)) {
            // When nodes share CPUs, one data group gives more throughput than three.
            settings.setDataGroups(cluster.variables().number("HOLDFAST_DATA_GROUPS", 1));
        }
    }

    private void printExamples(@Nullable LocalNode leader) {
        var first = cluster.nodes().getFirst();
        var last = cluster.nodes().getLast();
        var elsewhere = first.equals(last) ? "" : ", at another node";
        var victim = Objects.requireNonNullElse(leader, first).name();
        var examples = Shell.isWindows() ? WINDOWS_EXAMPLES : EXAMPLES;
        output.say(examples.formatted(first.url(), last.url(), elsewhere, self, victim));
        output.say("Who holds, who waits and why: " + first.url() + "/console/");
        output.say("All operations, interactively: " + first.url() + "/swagger-ui.html");
    }

    @Command(name = "backup restore", description = "start a new local cluster from a backup")
    public int restore(
            @Parameters(paramLabel = "FILE") String file,
            @Option(names = "--nodes", paramLabel = "N", description = NODES) @Nullable String nodes)
            throws IOException, InterruptedException {
        var shell = invocation.shell();
        var path = shell.readable(file);
        var groups = BackupArchive.verify(invocation, file).description().text("dataGroups");
        if (!cluster.settings().founders().isEmpty()) {
            throw failed("a local cluster exists, but a restore creates a new one: '" + self + " down' and '" + self
                    + " clean' delete the old one with its data");
        }
        var environment = new HashMap<>(shell.environment());
        environment.put("HOLDFAST_RESTORE", path.toString());
        environment.put("HOLDFAST_DATA_GROUPS", cluster.variables().text("HOLDFAST_DATA_GROUPS", groups));
        var restoring = new Invocation(
                shell.withEnvironment(environment), cluster.checkout(), invocation.options(), List.of(), output);
        return new UpCommand(restoring).up(nodes);
    }
}
