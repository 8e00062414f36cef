package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;

import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import java.io.IOException;
import org.apache.commons.io.FileUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Simulates the failure and the recovery of a local node. */
public final class NodeCommands {

    private static final String WIPED = """
            Deleted the data of %1$s. It has forgotten what it promised the others, so it may not vote under its old identity:
            when started again, it is removed by the others, joins as a new incarnation of %1$s, and catches up by itself.
            Next: %2$s start %1$s""";

    private final Invocation invocation;
    private final Output output;
    private final LocalCluster cluster;
    private final String self;

    public NodeCommands(Invocation invocation) throws IOException {
        this.invocation = invocation;
        output = invocation.output();
        cluster = new LocalCluster(invocation);
        self = invocation.self();
    }

    @Command(name = "stop", description = "shut down a node gracefully, and wait for it")
    public void stop(@Parameters(paramLabel = "NODE") String name) throws IOException, InterruptedException {
        var node = cluster.node(name);
        if (node.isRunning()) {
            cluster.stop(node);
            output.say("Stopped " + node.name() + restartAdvice(node));
        } else {
            output.say(notRunning(node) + ".");
        }
    }

    @Command(name = "kill", description = "kill a node, to simulate a crash")
    public void kill(@Parameters(paramLabel = "NODE") String name) throws IOException, InterruptedException {
        var node = cluster.node(name);
        var process = node.process();
        if (process.isEmpty()) {
            throw failed(notRunning(node));
        }
        node.kill();
        output.say("Killed " + node.name() + " (process " + process.get().pid() + ")" + restartAdvice(node));
    }

    private static String notRunning(LocalNode node) throws IOException {
        return node.name() + " is not running (" + node.exitStatus() + ")";
    }

    private String restartAdvice(LocalNode node) {
        return ". Start it again: " + self + " start " + node.name();
    }

    @Command(name = "start", description = "start a stopped or killed node again")
    public void start(@Parameters(paramLabel = "NODE") String name) throws IOException, InterruptedException {
        cluster.requireExists();
        LocalNode node;
        try (var _ = cluster.lock()) {
            node = cluster.node(name);
            cluster.finishStopping(node);
            var process = node.process();
            if (process.isPresent()) {
                output.say(node.name() + " is already running (process "
                        + process.get().pid() + ").");
                return;
            }
            if (cluster.running().isEmpty() || !cluster.jvm().hasJar()) {
                cluster.jvm().installJar();
            }
            cluster.start(node);
        }
        new ReadinessWait(invocation, cluster).forNode(node);
    }

    @Command(name = "wipe", description = "delete the data of a stopped node, to simulate the loss of its disk")
    public void wipe(@Parameters(paramLabel = "NODE") String name) throws IOException, InterruptedException {
        cluster.requireExists();
        try (var _ = cluster.lock()) {
            var node = cluster.node(name);
            if (node.isRunning()) {
                throw failed(node.name() + " is running: first run " + self + " stop " + node.name() + ", or kill it");
            }
            if (!node.hasData()) {
                output.say(node.name() + " has no data.");
                return;
            }
            var nodes = cluster.nodes();
            long left = nodes.stream().filter(LocalNode::hasData).count() - 1;
            if (left * 2 <= nodes.size()) {
                throw failed("that would leave data on " + left + " of " + nodes.size()
                        + " nodes, less than a majority: acknowledged data could be lost.\n"
                        + "To start over with an empty cluster: " + self + " down && " + self + " clean");
            }
            FileUtils.deleteDirectory(node.data().toFile());
            output.say(WIPED.formatted(node.name(), self));
        }
    }
}
