package io.holdfast.client;

/**
 * The state of the cluster as one node sees it.
 *
 * @param node the node that responded
 * @param leader the leader of the coordination group; empty if there is none, in which case nothing can be acquired
 */
public record ClusterStatus(String node, String leader) {

    static ClusterStatus of(JsonObject cluster) {
        return new ClusterStatus(cluster.text("node"), cluster.text("leader"));
    }

    /** Returns whether the cluster has a leader. */
    public boolean hasLeader() {
        return !leader.isEmpty();
    }
}
