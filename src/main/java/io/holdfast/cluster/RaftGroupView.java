package io.holdfast.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a Raft group as this node sees it.
 *
 * @param group the group's name
 * @param peer this node's peer id in the group
 * @param ready on the leader, whether it may act as one; on a follower, whether it has caught up with a known leader
 * @param leader null if none is known
 * @param sequence the current sequence number of the replicated state
 * @param stateDigest a hash of the state at {@code digestIndex}, equal on all nodes; empty before the first snapshot
 * @param peers all members; if this node is not a member, those that it has heard of
 */
public record RaftGroupView(
        String group,
        String peer,
        RaftRole role,
        boolean ready,
        long term,
        @Nullable ClusterNode leader,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        long sequence,
        String stateDigest,
        long digestIndex,
        List<PeerView> peers) {

    /** Leaders send heartbeats several times a second, even when idle. */
    private static final long SILENCE_MILLIS_MAX = 2_000;

    /** The view of a node that has not joined the group yet. */
    public static RaftGroupView starting(String group) {
        return withoutReplica(group, RaftRole.STARTING, 0, null, List.of());
    }

    /** The view of a node that is no member of the group. It is ready while it knows the leader. */
    public static RaftGroupView absent(String group, long term, @Nullable ClusterNode leader, List<PeerView> peers) {
        return withoutReplica(group, RaftRole.ABSENT, term, leader, peers);
    }

    private static RaftGroupView withoutReplica(
            String group, RaftRole role, long term, @Nullable ClusterNode leader, List<PeerView> peers) {
        return new RaftGroupView(group, "", role, leader != null, term, leader, -1, -1, -1, 0, "", -1, peers);
    }

    /**
     * Whether this node is a follower that has not heard from its leader for a while. It then cannot know what has been
     * committed since, however small its lag seems.
     */
    public boolean isCutOff() {
        return role == RaftRole.FOLLOWER
                && leader != null
                && peers.stream()
                        .anyMatch(peer -> peer.member().peer().equals(leader.peer())
                                && peer.lastContactMillis() > SILENCE_MILLIS_MAX);
    }

    /** Returns a copy of this view that is ready only if this condition holds as well. */
    public RaftGroupView readyIf(boolean condition) {
        return condition || !ready
                ? this
                : new RaftGroupView(
                        group,
                        peer,
                        role,
                        false,
                        term,
                        leader,
                        commitIndex,
                        appliedIndex,
                        snapshotIndex,
                        sequence,
                        stateDigest,
                        digestIndex,
                        peers);
    }

    public long lag() {
        return Math.max(0, commitIndex - appliedIndex);
    }
}
