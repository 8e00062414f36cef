package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.disk.Identity;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.RestoreMark;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the sole founder of a cluster that has grown from forming a second one. It admits no second voter until it is
 * configured to join. A restored machine may have the earlier configuration, so the voters also notify it of the
 * cluster every second. See docs/internals/membership.md.
 */
public final class FounderGuard {

    private static final long TIMEOUT_MILLIS = 1_000;

    private final ClusterProperties cluster;
    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final NodeRegistry nodeRegistry;
    private final Supplier<Identity> identity;
    private final ClusterConflicts conflicts;

    FounderGuard(
            NodeSetup setup,
            PeerClients peerClients,
            NodeRegistry nodeRegistry,
            Supplier<Identity> identity,
            ClusterConflicts conflicts) {
        this.cluster = setup.cluster();
        this.peerDirectory = setup.members();
        this.peerClients = peerClients;
        this.nodeRegistry = nodeRegistry;
        this.identity = identity;
        this.conflicts = conflicts;
    }

    /** Describes the risk of a founder that is not configured to join the nodes at these addresses, and the remedy. */
    public static String hazard(List<String> addresses) {
        return "this node would found a second cluster after losing its disk; set holdfast.cluster.join="
                + String.join(",", addresses)
                + " on it, with only its own entry in holdfast.cluster.members, and restart it."
                + " See docs/operate/nodes.md#growing-from-one-node";
    }

    /**
     * Whether this leader may add a voter; reports the reason if not. Without other voters, nothing can serve beside
     * a second cluster.
     */
    boolean admitsVoter(String newcomerAddress) {
        if (!cluster.foundsAlone() || nodeRegistry.currentVoters().size() > 1) {
            return true;
        }
        // The directory lists a newcomer only some time after it has enlisted.
        var known = peerDirectory.others().stream().map(ClusterNode::address);
        var addresses =
                Stream.concat(known, Stream.of(newcomerAddress)).distinct().toList();
        conflicts.notice(
                FindingCode.SETTING_INVALID,
                FindingSubject.node(peerDirectory.self().node()),
                "no other node gets a vote, because " + hazard(addresses));
        return false;
    }

    /** Called about every second. */
    void tick(LocalGroup coordination) {
        var self = identity.get();
        if (self.founders().size() != 1 || self.removed() || !coordination.isMember()) {
            return;
        }
        var founder = self.founders().keySet().iterator().next();
        var address = addressOf(founder);
        if (address != null && !founder.equals(self.node())) {
            var notice = new PeerRequest.ClusterNotice(
                    cluster.name(),
                    self.clusterId(),
                    founder,
                    address,
                    peerDirectory.self().address(),
                    coordination.leads());
            var unused = peerClients.ask(address, notice, TIMEOUT_MILLIS);
        }
    }

    /** A founder that was removed is notified too, because it rejoins with an empty disk. */
    private @Nullable String addressOf(String founder) {
        var member = peerDirectory.node(founder);
        if (member != null) {
            return member.address();
        }
        var removed = nodeRegistry.row(founder);
        return removed == null ? null : removed.place().address();
    }

    /** Handles a voter's notice. */
    public PeerResponse receive(PeerRequest.ClusterNotice notice) {
        var self = identity.get();
        if (!notice.cluster().equals(cluster.name())
                || !notice.node().equals(self.node())
                || !notice.address().equals(peerDirectory.self().address())) {
            return new PeerResponse.Declined("the notice is for another node");
        }
        // A restore replaces a cluster that has lost its majority, whose remaining nodes may still be running.
        boolean prevails = notice.isFromLeader() || RestoreMark.of(self.birth()) == null;
        if (self.clusterId().equals(notice.clusterId())
                || (prevails && self.clusterId().isEmpty())) {
            peerDirectory.hint(notice.sender());
        } else if (prevails && notice.clusterId().equals(conflicts.restoredFrom())) {
            conflicts.observeReplacedLeader(notice.sender());
        } else if (prevails) {
            conflicts.yieldIfAlone(notice.clusterId(), notice.sender(), nodeRegistry.currentVoters());
        }
        return new PeerResponse.Noted();
    }
}
