package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;
import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The local cluster as one command sees it: finds, starts and stops its nodes. */
final class LocalCluster {

    private final Checkout checkout;
    private final Output output;
    private final Variables variables;
    private final NodeJvm jvm;
    private final NodeStarter starter;
    private final int upSeconds;
    private final int downSeconds;
    private ClusterFile settings;

    /** Fails if an option selects another cluster or an output format. */
    LocalCluster(Invocation invocation) throws IOException {
        var option = invocation.options().firstGiven();
        if (!option.isEmpty()) {
            throw misused("this command manages the local cluster and does not accept " + option);
        }
        checkout = (Checkout) invocation.installation();
        output = invocation.output();
        variables = new Variables(invocation.shell().environment());
        jvm = new NodeJvm(checkout, invocation);
        starter = new NodeStarter(checkout, invocation, jvm);
        settings = new ClusterFile(checkout.state(), variables);
        upSeconds = variables.number("HOLDFAST_UP_SECONDS", 180);
        downSeconds = variables.number("HOLDFAST_DOWN_SECONDS", 45);
    }

    Checkout checkout() {
        return checkout;
    }

    Variables variables() {
        return variables;
    }

    ClusterFile settings() {
        return settings;
    }

    NodeJvm jvm() {
        return jvm;
    }

    int upSeconds() {
        return upSeconds;
    }

    /** Excludes other commands that change the cluster, and reads the settings that they have left. */
    StateLock lock() throws IOException, InterruptedException {
        output.flush();
        var lock = StateLock.acquire(
                checkout.state(),
                holder -> output.note("Waiting for another " + checkout.name() + " (process " + holder + ")"));
        settings = new ClusterFile(checkout.state(), variables);
        return lock;
    }

    List<LocalNode> nodes() {
        return settings.members();
    }

    List<LocalNode> running() throws IOException, InterruptedException {
        var running = new ArrayList<LocalNode>();
        for (var node : nodes()) {
            if (node.isRunning()) {
                running.add(node);
            }
        }
        return running;
    }

    void requireExists() {
        if (nodes().isEmpty()) {
            throw failed("there is no local cluster yet: start one with " + checkout.name()
                    + " up; for the nodes of Compose, use docker compose");
        }
    }

    /** Returns the node with this name or number. */
    LocalNode node(String argument) {
        requireExists();
        return nodes().stream()
                .filter(node -> node.name().equals(argument) || node.name().equals("n" + argument))
                .findFirst()
                .orElseThrow(() -> misused("unknown node '" + argument + "'; the nodes are: " + names(nodes())));
    }

    static String names(List<LocalNode> nodes) {
        return nodes.stream().map(LocalNode::name).collect(Collectors.joining(" "));
    }

    NodeProbe probe(LocalNode node) throws IOException {
        return new NodeProbe(
                node, variables.text("HOLDFAST_KEY", checkout.defaultKey()).strip());
    }

    void checkEndpoints(LocalNode node) {
        starter.checkEndpoints(node);
    }

    /** The caller holds the {@linkplain #lock lock}. */
    void start(LocalNode node) throws IOException, InterruptedException {
        starter.start(node, settings);
    }

    void stop(LocalNode node) throws IOException, InterruptedException {
        node.terminate();
        awaitStop(node);
    }

    /** Waits for a node that an interrupted command has begun to stop. */
    void finishStopping(LocalNode node) throws IOException, InterruptedException {
        if (node.isStopping()) {
            output.note("waiting for " + node.name() + ", which is still stopping");
            awaitStop(node);
        }
    }

    /** Waits for a node that was requested to stop, and kills it if that takes too long. */
    void awaitStop(LocalNode node) throws IOException, InterruptedException {
        output.flush();
        if (!node.awaitExit(Duration.ofSeconds(downSeconds))) {
            output.note(node.name() + " has not stopped within " + downSeconds + " s: killing it");
            node.kill();
        }
    }
}
