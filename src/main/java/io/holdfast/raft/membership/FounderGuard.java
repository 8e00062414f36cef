package io.holdfast.raft.membership;

import io.holdfast.cluster.SurveyFindings;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.RestoreMark;
import io.holdfast.store.Identity;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the founders of a cluster that has grown from forming a second one after losing their disks. The configuration
 * of a sole founder names no other node, so the voters notify it of the cluster every second. See
 * docs/internals/membership.md.
 */
public final class FounderGuard {

    private static final long TIMEOUT_MILLIS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(FounderGuard.class);

    private final ClusterProperties cluster;
    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final NodeRegistry nodeRegistry;
    private final Supplier<Identity> identity;

    private final ClusterConflicts conflicts;
    private boolean hasWarned;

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

    /** A warning if the configured members could form a second cluster while the other voters continue; else null. */
    public @Nullable String exposure() {
        int founders = Math.max(1, cluster.members().size());
        if (peerDirectory.joins()
                || !cluster.discover().isEmpty()
                || founders * 2 > nodeRegistry.currentVoters().size()) {
            return null;
        }
        return SurveyFindings.OUTGROWN + ", so this node could found a second cluster after a disk loss; set "
                + conflicts.joinSetting(peerDirectory.contactAddresses());
    }

    /** Called about every second. */
    void tick(LocalGroup coordination) {
        var exposure = hasWarned || peerDirectory.others().isEmpty() ? null : exposure();
        if (exposure != null) {
            hasWarned = true;
            LOG.warn(exposure);
        }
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
