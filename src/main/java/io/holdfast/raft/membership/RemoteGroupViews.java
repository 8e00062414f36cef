package io.holdfast.raft.membership;

import io.holdfast.cluster.PeerView;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/** The status of a group as reported by other nodes, for nodes without a local replica. */
final class RemoteGroupViews {

    private RemoteGroupViews() {}

    /**
     * Returns the local status unchanged if this node is a member, or if all nodes have all groups. Otherwise this node
     * serves the group as long as it knows the leader, even while its own replica is being added or removed.
     */
    static RaftGroupView of(
            RaftGroupView seen, PeerDirectory peerDirectory, NodeRegistry nodeRegistry, LeaderHints leaderHints) {
        var self = peerDirectory.self().node();
        var assignedNodes = nodeRegistry.assignedNodes(seen.group());
        boolean isMember =
                seen.peers().stream().anyMatch(peer -> peer.member().node().equals(self));
        boolean isServing = seen.role() != RaftRole.STARTING && seen.role() != RaftRole.CLOSED && isMember;
        boolean isAssigned = nodeRegistry.roleOf(self) != NodeRole.EDGE && nodeRegistry.isAssigned(seen.group(), self);
        boolean isUndecided = seen.role() == RaftRole.STARTING && !isAssigned;
        // The leader is being asked why the group has closed: it may have moved away without this node knowing.
        boolean hasClosed = seen.role() == RaftRole.CLOSED;
        if (isServing || (assignedNodes == null && !isUndecided && !hasClosed)) {
            return seen;
        }
        var leader = leaderHints.leader(seen.group());
        var known = leader == null ? seen.leader() : leader;
        boolean isKnownElsewhere = assignedNodes != null || isUndecided;
        return new RaftGroupView(
                seen.group(),
                seen.peer(),
                isKnownElsewhere && !isAssigned ? RaftRole.ABSENT : RaftRole.STARTING,
                known != null && isKnownElsewhere,
                Math.max(seen.term(), term(leaderHints.of(seen.group()))),
                known,
                seen.commitIndex(),
                seen.appliedIndex(),
                seen.snapshotIndex(),
                seen.sequence(),
                seen.stateDigest(),
                seen.digestIndex(),
                peers(peerDirectory, leaderHints.of(seen.group())));
    }

    /** The coordination group on a node without a vote, which is ready while its copy of the metadata is recent. */
    static RaftGroupView coordination(MetadataCopy copy, PeerDirectory peerDirectory) {
        var last = copy.last();
        if (last == null) {
            return RaftGroupView.starting(LocalGroups.COORDINATION);
        }
        var group = new PeerResponse.Led(
                LocalGroups.COORDINATION,
                last.response().term(),
                last.response().voters());
        return RaftGroupView.absent(group.group(), group.term(), copy.leader(), peers(peerDirectory, group));
    }

    private static long term(PeerResponse.@Nullable Led led) {
        return led == null ? 0 : led.term();
    }

    private static List<PeerView> peers(PeerDirectory peerDirectory, PeerResponse.@Nullable Led led) {
        return led == null
                ? List.of()
                : led.peers().stream()
                        .map(peer -> peerDirectory.nodeOfPeer(RaftPeerId.valueOf(peer)))
                        .filter(Objects::nonNull)
                        .map(clusterNode -> new PeerView(clusterNode, -1, -1))
                        .toList();
    }
}
