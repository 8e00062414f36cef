package io.holdfast.client;

import java.io.IOException;
import java.time.Duration;

/**
 * Checks the readiness of one node periodically, so that no request of the application is spent on a failed node. The
 * response also carries the node's name, by which the leader is recognized.
 */
final class NodeProbe implements InterruptibleTask {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FAILED_INTERVAL = Duration.ofMillis(500);
    private static final Duration READY_INTERVAL = Duration.ofSeconds(2);

    private final HttpTransport transport;
    private final Nodes nodes;
    private final Nodes.Node node;

    NodeProbe(HttpTransport transport, Nodes nodes, Nodes.Node node) {
        this.transport = transport;
        this.nodes = nodes;
        this.node = node;
    }

    @Override
    public void run() throws InterruptedException {
        while (true) {
            probe();
            var next = Wait.of(READY_INTERVAL);
            do {
                Thread.sleep(FAILED_INTERVAL.toMillis());
            } while (!node.hasFailed() && !next.isOver());
        }
    }

    private void probe() throws InterruptedException {
        try {
            nodes.onProbe(node, transport.send(node.base, Request.get("/readyz"), TIMEOUT.toNanos(), Wait.of(TIMEOUT)));
        } catch (IOException | OutOfMemoryError e) { // the error: no thread could be created
            node.health = Nodes.Health.UNREACHABLE;
            if (HttpTransport.isTimeout(e) && !nodes.haveAllFailed()) {
                transport.abortLongPolls(node.base);
            }
        }
    }
}
