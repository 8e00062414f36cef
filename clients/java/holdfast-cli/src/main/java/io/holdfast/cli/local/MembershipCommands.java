package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Target;
import io.holdfast.client.ApiRequest;
import io.holdfast.client.HoldfastException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.commons.io.FileUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds, removes and lists the nodes of the local cluster. */
public final class MembershipCommands {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    private final Invocation invocation;
    private final Output output;
    private final LocalCluster cluster;

    public MembershipCommands(Invocation invocation) throws IOException {
        this.invocation = invocation;
        output = invocation.output();
        cluster = new LocalCluster(invocation);
        cluster.requireExists();
    }

    @Command(name = "node add", description = "start one more node, and wait until it has joined and caught up")
    public void add() throws IOException, InterruptedException {
        LocalNode node;
        try (var _ = cluster.lock()) {
            if (cluster.running().isEmpty()) {
                throw failed("the cluster is not running: start it with " + invocation.self() + " up");
            }
            var settings = cluster.settings();
            node = settings.nextNode();
            cluster.checkEndpoints(node);
            settings.add(node);
            var first = settings.node("n1");
            if (settings.founders().size() == 1 && cluster.nodes().size() == 2 && first.isRunning()) {
                output.note("Restarting n1, which admits a second voter only once it is configured to join");
                cluster.stop(first);
                cluster.start(first);
            }
            cluster.start(node);
        }
        new ReadinessWait(invocation, cluster).forNode(node);
    }

    @Command(name = "node remove", description = "remove a node from the cluster, wait for the removal, and stop it")
    public void remove(
            @Parameters(paramLabel = "NODE") String name,
            @Option(names = "--force", description = "even if fewer than three voters remain") boolean force)
            throws IOException, InterruptedException {
        var node = cluster.node(name);
        var target = Target.of("cluster", "nodes", node.name()).with("force", force ? "true" : null);
        invocation.cluster().require(target.request("DELETE"), "");
        awaitRemoval(node);
        if (node.isRunning()) {
            cluster.stop(node);
        }
        try (var _ = cluster.lock()) {
            FileUtils.deleteDirectory(node.data().toFile());
            cluster.settings().remove(node);
            cluster.settings().save();
        }
        output.say(node.name() + " is out, stopped, and its data is deleted.");
    }

    /** Queries only the other nodes: the removed one no longer receives the state of the cluster. */
    private void awaitRemoval(LocalNode node) throws InterruptedException {
        var others = new ArrayList<>(invocation.connection().nodes());
        if (others.equals(List.of(node.url()))) {
            cluster.nodes().forEach(member -> others.add(member.url()));
        }
        others.removeIf(node.url()::equals);
        try (var client = invocation.connection().withNodes(others).builder().build();
                var progress = new Progress(invocation)) {
            while (!isRemoved(node, new Cluster(client, invocation))) {
                if (progress.seconds() >= cluster.upSeconds()) {
                    throw failed(node.name() + " was not removed within " + cluster.upSeconds()
                            + " s; the removal continues, see " + invocation.self() + " node list");
                }
                progress.pause("Removing " + node.name() + ", " + progress.seconds() + " s");
            }
        }
    }

    private static boolean isRemoved(LocalNode node, Cluster others) throws InterruptedException {
        try {
            var standings = others.send(membership()).json().list("nodes").stream()
                    .filter(member -> member.text("node").equals(node.name()))
                    .map(member -> member.text("standing"))
                    .toList();
            return !standings.isEmpty() && standings.stream().allMatch("REMOVED"::equals);
        } catch (HoldfastException _) {
            return false; // the removal of a leader causes an election
        }
    }

    @Command(name = "node list", description = "list the nodes with their membership state, role and health")
    public void list() throws InterruptedException {
        for (var node : invocation.cluster().require(membership(), "").json().list("nodes")) {
            var line = String.join("  ", node.texts("node", "standing", "role", "state", "peer"));
            output.say(line.toLowerCase(Locale.ROOT));
        }
    }

    private static ApiRequest membership() {
        return Target.of("cluster").request("GET").within(QUERY_TIMEOUT);
    }
}
