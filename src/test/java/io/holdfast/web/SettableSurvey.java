package io.holdfast.web;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NodeSurvey;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** A fake survey: configured nodes return their statistics, and the others do not respond. */
public final class SettableSurvey implements NodeSurvey {

    private final Map<String, Reply> replies = new ConcurrentHashMap<>();

    public void set(String node, Reply reply) {
        replies.put(node, reply);
    }

    @Override
    public Map<String, Reply> ask(Collection<ClusterNode> nodes) {
        return nodes.stream()
                .collect(Collectors.toMap(
                        ClusterNode::node, node -> replies.getOrDefault(node.node(), new Reply.NoAnswer())));
    }
}
