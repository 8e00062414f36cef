package io.holdfast.raft.peer;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.NodeSurvey;
import io.holdfast.cluster.NodeSurvey.Reply.Answered;
import io.holdfast.cluster.NodeSurvey.Reply.EarlierVersion;
import io.holdfast.cluster.NodeSurvey.Reply.NoAnswer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks the other nodes for their statistics over the connections between nodes. */
public final class PeerSurvey implements NodeSurvey {

    private static final long TIMEOUT_MILLIS = 500;

    private final String self;
    private final Supplier<NodeFigures> own;
    private final PeerClients peerClients;

    /** @param self this node's name */
    public PeerSurvey(String self, Supplier<NodeFigures> own, PeerClients peerClients) {
        this.self = self;
        this.own = own;
        this.peerClients = peerClients;
    }

    @Override
    public Map<String, Reply> ask(Collection<ClusterNode> nodes) {
        var asked = new LinkedHashMap<String, CompletableFuture<Reply>>();
        nodes.forEach(node -> asked.put(node.node(), ask(node)));
        var replies = new LinkedHashMap<String, Reply>();
        asked.forEach((node, reply) -> replies.put(node, reply.join()));
        return replies;
    }

    private CompletableFuture<Reply> ask(ClusterNode node) {
        if (node.node().equals(self)) {
            return CompletableFuture.completedFuture(new Answered(own.get()));
        }
        return peerClients
                .ask(node.address(), new PeerRequest.AskFigures(), TIMEOUT_MILLIS)
                .handle((answer, failure) -> reply(node.node(), answer, failure));
    }

    private static Reply reply(String node, @Nullable PeerResponse answer, @Nullable Throwable failure) {
        if (failure instanceof PeerClients.NoAnswerException) {
            return new EarlierVersion();
        }
        // The address may belong to another node by now.
        return answer instanceof PeerResponse.Figures reported
                        && reported.node().equals(node)
                ? new Answered(reported.figures())
                : new NoAnswer();
    }
}
