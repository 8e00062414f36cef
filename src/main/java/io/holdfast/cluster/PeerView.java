package io.holdfast.cluster;

/**
 * A member of a Raft group as this node sees it. For whether it is alive, see {@link ClusterView#statusOf}.
 *
 * @param matchIndex the last log entry that it is known to have; -1 if unknown, as only the leader knows it of other
 *     members
 * @param lastContactMillis time since the last contact with it in this group; -1 if this node does not know
 */
public record PeerView(ClusterNode member, long matchIndex, long lastContactMillis) {}
