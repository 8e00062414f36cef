package io.holdfast.cluster;

import io.holdfast.core.Payload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Sends requests between the nodes of the cluster outside the log, over the port that the nodes already use among
 * themselves. A request or its response may be lost, and requests may arrive in another order than they were sent.
 */
public interface NodeMessenger {

    /** This node's name. */
    String self();

    /**
     * Sends a request to a node, which may be this one. The future fails if there is no response in time.
     *
     * @param node its name
     */
    CompletableFuture<Payload> ask(String node, Payload request, Duration timeout);

    /** Extends a timeout that suits a local network if the link to this node is long. */
    default Duration timeoutFor(String node, Duration local) {
        return local;
    }

    /**
     * Registers the handler of requests to this node; it runs on a thread for each request. Called once, before the
     * node starts.
     */
    void receive(UnaryOperator<Payload> answers);
}
