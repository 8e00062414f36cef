package io.holdfast.client;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** Tracks the health of the configured nodes, and chooses the node for each request. */
final class Nodes {

    /** The health of a node, from best to worst. */
    enum Health {
        READY,
        UNKNOWN,
        /** Responds, but has no leader, is catching up or is shutting down. */
        NOT_READY,
        UNREACHABLE
    }

    static final class Node {

        final URI base;
        volatile Health health = Health.UNKNOWN;
        private volatile String name = "";

        /** Orders the nodes for cache requests, differently in each client. */
        private final int cacheRank = ThreadLocalRandom.current().nextInt();

        private Node(URI base) {
            this.base = base;
        }

        boolean hasFailed() {
            return health.compareTo(Health.UNKNOWN) > 0;
        }

        @Override
        public String toString() {
            return base.toString();
        }
    }

    private static final int QUEUE_LEADERS_MAX = 4_096;

    final List<Node> all;
    private final Map<String, String> queueLeaders = new ConcurrentHashMap<>();
    private volatile String leader = "";

    Nodes(Collection<URI> bases) {
        all = bases.stream().map(Node::new).toList();
    }

    /** Returns whether the nodes are probed. With a single node there is no choice to make. */
    boolean areProbed() {
        return all.size() > 1;
    }

    /**
     * Chooses among the healthiest of the nodes that have not been tried, of which there must be one. Cache requests
     * stay with one node, so that an entry is fetched and invalidated there alone. Other requests that prefer no node
     * are spread at random.
     */
    Node choose(Request request, Collection<Node> tried) {
        if (request.overlappingAttempt > 1) { // the node that looks best may be the one that does not respond
            return all.get(request.overlappingAttempt % all.size());
        }
        var candidates = new ArrayList<Node>();
        var best = Health.UNREACHABLE;
        for (var node : all) {
            var health = node.health;
            if (!tried.contains(node) && health.compareTo(best) <= 0) {
                if (health != best) {
                    candidates.clear();
                    best = health;
                }
                candidates.add(node);
            }
        }
        var preferred = preferredName(request);
        for (var node : candidates) {
            if (!preferred.isEmpty() && node.name.equals(preferred)) {
                return node;
            }
        }
        if (request.isForCache()) {
            return Collections.min(candidates, Comparator.comparingInt(node -> node.cacheRank));
        }
        return candidates.get(
                request.prefersLeader() ? 0 : ThreadLocalRandom.current().nextInt(candidates.size()));
    }

    private String preferredName(Request request) {
        return request.prefersLeader() ? leader : queueLeaders.getOrDefault(request.queue(), request.preferredNode());
    }

    /** Nodes name the leader only of a queue with one shard. */
    boolean knowsLeaderOf(String queue) {
        return queueLeaders.containsKey(queue);
    }

    boolean haveAllFailed() {
        return all.stream().allMatch(Node::hasFailed);
    }

    /** Records the response to a request. A node that has failed becomes ready again only through a probe. */
    void onReply(Node node, Request request, Reply reply) {
        update(node, reply, !reply.isMisdirected() && (!node.hasFailed() || !areProbed()));
        if (!reply.isFromNode()) {
            return;
        }
        var forwardedTo = reply.header("Holdfast-Leader");
        if (!forwardedTo.isEmpty()) {
            leader = forwardedTo;
        } else if (request.isChange() && request.prefersLeader() && reply.status() < 300) {
            leader = node.name;
        }
        noteQueueLeader(request.queue(), reply.header("Holdfast-Queue-Leader"));
    }

    private void noteQueueLeader(String queue, String name) {
        if (queue.isEmpty() || name.isEmpty()) {
            queueLeaders.remove(queue);
        } else if (queueLeaders.put(queue, name) == null && queueLeaders.size() > QUEUE_LEADERS_MAX) {
            queueLeaders.clear(); // each queue in use is learned again from its next response
        }
    }

    void onProbe(Node node, Reply reply) {
        update(node, reply, true);
    }

    private static void update(Node node, Reply reply, boolean mayBeReady) {
        var name = reply.header("Holdfast-Node");
        if (!name.isEmpty()) {
            node.name = name;
        }
        boolean isStopping = reply.header("Connection").equalsIgnoreCase("close");
        node.health = mayBeReady && !isStopping && !Reply.isTransient(reply.status()) ? Health.READY : Health.NOT_READY;
    }

    @Override
    public String toString() {
        return all.toString();
    }
}
