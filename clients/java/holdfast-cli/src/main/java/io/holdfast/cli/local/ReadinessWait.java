package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import java.io.IOException;
import java.time.Duration;

/** Waits for nodes that were started, and reports a failed start. */
final class ReadinessWait {

    private static final int FAILURE_LINES = 25;

    private final Invocation invocation;
    private final LocalCluster cluster;
    private final Output output;
    private final String self;

    ReadinessWait(Invocation invocation, LocalCluster cluster) {
        this.invocation = invocation;
        this.cluster = cluster;
        output = invocation.output();
        self = invocation.self();
    }

    void forAllNodes() throws IOException, InterruptedException {
        try (var progress = new Progress(invocation)) {
            while (true) {
                var states = new StringBuilder();
                boolean allReady = true;
                for (var node : cluster.nodes()) {
                    if (!node.isRunning()) {
                        progress.clear();
                        output.note(node.name() + " exited (" + failedStart(node) + "). The last lines of its log:");
                        printLog(node);
                        throw failed(node.name() + " did not come up; the others keep running: see " + self
                                + " status, or stop them with " + self + " down");
                    }
                    boolean isReady = cluster.probe(node).isReady();
                    allReady &= isReady;
                    states.append("  ").append(node.name()).append(isReady ? " ready" : describeUnready(node));
                }
                if (allReady) {
                    return;
                }
                if (progress.seconds() >= cluster.upSeconds()) {
                    progress.clear();
                    output.note("Not ready after " + cluster.upSeconds() + " s:" + states);
                    throw failed("see " + self + " status and " + self + " logs; HOLDFAST_UP_SECONDS=300 waits longer");
                }
                progress.pause("Waiting for a leader, " + progress.seconds() + " s:" + states);
            }
        }
    }

    private static String describeUnready(LocalNode node) {
        return NodeProbe.isListening(node.httpPort()) ? " no leader yet" : " starting";
    }

    /** Waits until the node has caught up, or cannot do so for lack of a majority, and says which. */
    void forNode(LocalNode node) throws IOException, InterruptedException {
        output.say(
                catchesUp(node)
                        ? "Started " + node.name() + "; it has caught up."
                        : "Started " + node.name()
                                + ". It is waiting for a majority: start more nodes, or all of them with " + self
                                + " up");
    }

    private boolean catchesUp(LocalNode node) throws IOException, InterruptedException {
        try (var progress = new Progress(invocation)) {
            while (!cluster.probe(node).isReady()) {
                if (!node.isRunning()) {
                    progress.clear();
                    var exit = failedStart(node);
                    printLog(node);
                    throw failed(node.name() + " exited (" + exit + ")");
                }
                if (cluster.running().size() * 2 <= cluster.nodes().size() && NodeProbe.isListening(node.httpPort())) {
                    return false;
                }
                if (progress.seconds() >= cluster.upSeconds()) {
                    throw failed(node.name() + " is running, but not ready after " + cluster.upSeconds() + " s: see "
                            + self + " status and " + self + " logs " + node.name());
                }
                progress.pause("Waiting for " + node.name() + " to catch up, " + progress.seconds() + " s");
            }
            return true;
        }
    }

    /** Discards the class archive of a node that has exited, and describes the exit. */
    private String failedStart(LocalNode node) throws IOException, InterruptedException {
        node.awaitExit(Duration.ZERO);
        cluster.jvm().deleteArchive();
        return node.exitStatus() + node.exitReason();
    }

    private void printLog(LocalNode node) throws IOException {
        output.prompt(new String(new LogFile(node.log()).lastLines(FAILURE_LINES), UTF_8));
    }
}
