package io.holdfast.web;

import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A messenger whose requests all fail, and which receives none. */
final class DisconnectedMessenger implements NodeMessenger {

    @Override
    public String self() {
        return InMemoryCoordinationGroup.N1.node();
    }

    @Override
    public CompletableFuture<Payload> ask(String node, Payload request, Duration timeout) {
        return CompletableFuture.failedFuture(new ConnectException(node + " is unreachable"));
    }

    @Override
    public void receive(UnaryOperator<Payload> answers) {}
}
