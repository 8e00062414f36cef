package io.holdfast.raft.peer;

import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Sends messages of other components, whose content is opaque here, over the connections between nodes. */
public final class PeerMessenger implements NodeMessenger {

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final ExecutorService threads;
    private volatile @Nullable UnaryOperator<Payload> answers;

    public PeerMessenger(PeerDirectory peerDirectory, PeerClients peerClients, ExecutorService threads) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.threads = threads;
    }

    @Override
    public String self() {
        return peerDirectory.self().node();
    }

    @Override
    public CompletableFuture<Payload> ask(String node, Payload request, Duration timeout) {
        if (node.equals(self())) {
            return CompletableFuture.supplyAsync(() -> answer(request), threads);
        }
        var clusterNode = peerDirectory.node(node);
        if (clusterNode == null) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("unknown node " + node));
        }
        return peerClients
                .ask(clusterNode.address(), new PeerRequest.ComponentMessage(node, request), timeout.toMillis())
                .thenApply(PeerMessenger::carried);
    }

    private static Payload carried(PeerResponse answer) {
        if (answer instanceof PeerResponse.Carried carried) {
            return carried.answer();
        }
        throw new IllegalStateException("unexpected peer response: " + answer);
    }

    @Override
    public void receive(UnaryOperator<Payload> all) {
        answers = all;
    }

    /** Answers a message from another node with the registered handler. */
    public Payload answer(Payload request) {
        var all = answers;
        if (all == null) {
            throw new IllegalStateException("no handler is registered");
        }
        return all.apply(request);
    }
}
