package io.holdfast.raft.group;

import io.holdfast.cluster.PeerView;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.ratis.PeerContacts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.RaftServer;

/** Builds the status of a group, as seen by this node. */
public final class RaftGroupStatuses {

    /** A follower that lags by no more than this many entries counts as caught up. */
    private static final long READY_LAG_MAX = 1_000;

    private RaftGroupStatuses() {}

    public static RaftGroupView of(LocalGroup group, PeerDirectory peerDirectory) {
        var here = group.division();
        if (here == null) {
            return RaftGroupView.starting(group.name());
        }
        var info = here.getInfo();
        // Read the term before the role, so that a deposed leader is not shown as the leader of its successor's term.
        long term = info.getCurrentTerm();
        var role = roleOf(info);
        var leader = group.leader();
        long committed = committedAnywhere(here);
        long applied = group.state().index();
        boolean ready = role == RaftRole.LEADER
                ? group.leads()
                : role == RaftRole.FOLLOWER
                        && leader != null
                        && isMember(here)
                        && committed - applied <= READY_LAG_MAX
                        && !group.isApplyStalled()
                        && group.state().trust().permits(Duty.SERVE);
        var snapshot = group.digest();
        return new RaftGroupView(
                group.name(),
                here.getId().toString(),
                role,
                ready,
                term,
                leader,
                committed,
                applied,
                Math.max(snapshot.index(), here.getRaftLog().getStartIndex() - 1),
                group.state().last().sequence(),
                snapshot.hex(),
                snapshot.index(),
                peersOf(here, peerDirectory));
    }

    /**
     * The highest commit index known on this node or reported by another. The local log alone does not show how far
     * this node lags.
     */
    public static long committedAnywhere(RaftServer.Division here) {
        return here.getCommitInfos().stream()
                .mapToLong(CommitInfoProto::getCommitIndex)
                .max()
                .orElse(-1);
    }

    /**
     * Whether this node is a member of the group. A new peer follows the leader and catches up before it becomes a
     * member. Until then its log may be out of date about this: the peer may have been a member long ago.
     */
    static boolean isMember(RaftServer.Division here) {
        return here.getInfo().getLifeCycleState().isRunning()
                && here.getRaftConf().getCurrentPeers().stream()
                        .anyMatch(peer -> peer.getId().equals(here.getId()));
    }

    private static RaftRole roleOf(org.apache.ratis.server.DivisionInfo info) {
        if (!info.isAlive()) {
            return RaftRole.CLOSED;
        }
        if (!info.getLifeCycleState().isRunning()) {
            return RaftRole.STARTING;
        }
        return switch (info.getCurrentRole()) {
            case LEADER -> RaftRole.LEADER;
            case FOLLOWER -> RaftRole.FOLLOWER;
            case CANDIDATE -> RaftRole.CANDIDATE;
            case LISTENER -> RaftRole.LISTENER;
            default -> RaftRole.STARTING;
        };
    }

    private static List<PeerView> peersOf(RaftServer.Division here, PeerDirectory peerDirectory) {
        Map<String, PeerContacts.Contact> contacts = new HashMap<>();
        PeerContacts.of(here).forEach(contact -> contacts.put(contact.peer(), contact));
        var peers = new ArrayList<PeerView>();
        for (var peer : here.getRaftConf().getCurrentPeers()) {
            var clusterNode = peerDirectory.nodeOfPeer(peer.getId());
            if (clusterNode == null) {
                continue;
            }
            var contact = contacts.get(peer.getId().toString());
            if (peer.getId().equals(here.getId())) {
                peers.add(new PeerView(clusterNode, here.getRaftLog().getFlushIndex(), 0));
            } else if (contact == null) {
                peers.add(new PeerView(clusterNode, -1, -1));
            } else {
                peers.add(new PeerView(clusterNode, contact.matchIndex(), contact.millis()));
            }
        }
        peers.sort((a, b) -> a.member().node().compareTo(b.member().node()));
        return peers;
    }
}
