package io.holdfast.raft.peer;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.NodeSurvey;
import io.holdfast.cluster.NodeSurvey.Reply.Answered;
import io.holdfast.cluster.NodeSurvey.Reply.NoAnswer;
import io.holdfast.core.FeatureBound;
import io.holdfast.runtime.BuildCommit;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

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
            return CompletableFuture.completedFuture(
                    new Answered(own.get(), BuildCommit.current().orElse(null), FeatureBound.CURRENT));
        }
        // Separate requests, because an earlier release cannot decode a response with additional components.
        var figures = peerClients.ask(node.address(), new PeerRequest.AskFigures(), TIMEOUT_MILLIS);
        var features = peerClients.ask(node.address(), new PeerRequest.Features(), TIMEOUT_MILLIS);
        var commit = peerClients.ask(node.address(), new PeerRequest.AskCommit(), TIMEOUT_MILLIS);
        return CompletableFuture.allOf(figures, features, commit)
                .handle((_, failure) -> failure == null
                        ? reply(node.node(), figures.join(), features.join(), commit.join())
                        : new NoAnswer());
    }

    private static Reply reply(String node, PeerResponse figures, PeerResponse features, PeerResponse commit) {

        var builtFrom =
                commit instanceof PeerResponse.Commit built && built.node().equals(node) ? built.commit() : null;
        // The address may belong to another node by now.
        return figures instanceof PeerResponse.Figures reported
                        && reported.node().equals(node)
                        && features instanceof PeerResponse.Features supported
                        && supported.node().equals(node)
                ? new Answered(reported.figures(), builtFrom, supported.level())
                : new NoAnswer();
    }
}
