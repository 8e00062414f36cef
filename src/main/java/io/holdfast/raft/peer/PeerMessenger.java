package io.holdfast.raft.peer;

import io.holdfast.cluster.NodeChannels;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Sends messages of other components, whose content is opaque here, over the connections between nodes. */
public final class PeerMessenger implements NodeMessenger, NodeChannels {

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final ExecutorService threads;
    private final Map<Byte, UnaryOperator<Payload>> channels = new ConcurrentHashMap<>();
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

    @Override
    public Duration timeoutFor(String node, Duration local) {
        var target = peerDirectory.node(node);
        return target == null
                ? local
                : Duration.ofMillis(peerClients.roundTrips().timeoutMillis(target.address(), local.toMillis()));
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

    /**
     * Delivers a message addressed to this node. Messages for other nodes are declined, because a response could
     * falsely confirm an action of that node, such as dropping a cached copy.
     */
    public PeerResponse deliver(PeerRequest.ComponentMessage message) {
        return message.node().equals(self())
                ? new PeerResponse.Carried(answer(message.payload()))
                : new PeerResponse.Declined("this is " + self() + ", not " + message.node());
    }

    private Payload answer(Payload request) {
        var all = request.isEmpty() || request.bytes()[0] >= 0 ? answers : channels.get(request.bytes()[0]);
        if (all == null) {
            throw new IllegalStateException("no handler is registered");
        }
        return all.apply(request);
    }

    @Override
    public NodeMessenger channel(Channel channel) {
        return new TaggedMessenger(channel.tag());
    }

    /** Prefixes each request with the tag of a channel. */
    private final class TaggedMessenger implements NodeMessenger {

        private final byte tag;

        private TaggedMessenger(byte tag) {
            this.tag = tag;
        }

        @Override
        public String self() {
            return PeerMessenger.this.self();
        }

        @Override
        public CompletableFuture<Payload> ask(String node, Payload request, Duration timeout) {
            var tagged =
                    ByteBuffer.allocate(1 + request.bytes().length).put(tag).put(request.bytes());
            return PeerMessenger.this.ask(node, new Payload(tagged.array()), timeout);
        }

        @Override
        public Duration timeoutFor(String node, Duration local) {
            return PeerMessenger.this.timeoutFor(node, local);
        }

        @Override
        public void receive(UnaryOperator<Payload> handler) {
            channels.put(
                    tag,
                    tagged -> handler.apply(new Payload(Arrays.copyOfRange(tagged.bytes(), 1, tagged.bytes().length))));
        }
    }
}
