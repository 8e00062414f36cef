package io.holdfast.raft.membership;

import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.RestoreMark;
import io.holdfast.store.AtomicFile;
import io.holdfast.store.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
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

    /** Holds the refusal, so that a restart does not serve the second cluster again. */
    private final Path marker;

    private volatile @Nullable String refusal;
    private boolean hasWarned;

    FounderGuard(NodeSetup setup, PeerClients peerClients, NodeRegistry nodeRegistry, Supplier<Identity> identity) {
        this.cluster = setup.cluster();
        this.peerDirectory = setup.members();
        this.peerClients = peerClients;
        this.nodeRegistry = nodeRegistry;
        this.identity = identity;
        this.marker = Objects.requireNonNull(setup.node().dataDir()).resolve("second-cluster");
    }

    /** Throws if the data directory holds a second cluster. */
    public void checkAtStart() {
        try {
            if (Files.exists(marker)) {
                throw new ConfigurationRefusedException(Files.readString(marker));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + marker, e);
        }
    }

    /** Why this node must stop; null unless it has founded a second cluster. */
    public @Nullable String refusal() {
        return refusal;
    }

    /** A warning if the configured members could form a second cluster while the other voters continue; else null. */
    public @Nullable String exposure() {
        int founders = Math.max(1, cluster.members().size());
        if (peerDirectory.joins()
                || !cluster.discover().isEmpty()
                || founders * 2 > nodeRegistry.currentVoters().size()) {
            return null;
        }
        return "the cluster has outgrown holdfast.cluster.members, so this node could found a second cluster after a disk loss; set holdfast.cluster."
                + (cluster.members().size() == 1 ? "join=" : "discover=")
                + String.join(",", peerDirectory.contactAddresses());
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
        for (var other : peerDirectory.others()) {
            if (self.founders().containsKey(other.node())) {
                var notice = new PeerRequest.ClusterNotice(
                        cluster.name(),
                        self.clusterId(),
                        other.node(),
                        other.address(),
                        peerDirectory.self().address(),
                        coordination.leads());
                var unused = peerClients.ask(other.address(), notice, TIMEOUT_MILLIS);
            }
        }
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
        } else if (prevails && nodeRegistry.currentVoters().equals(List.of(self.node()))) {
            refuse("this node has founded a second cluster, although it is a member of cluster " + notice.clusterId()
                    + ". To rejoin that one, move the contents of " + marker.getParent()
                    + " elsewhere and set holdfast.cluster.join=" + notice.sender()
                    + ". To keep the new one, stop all nodes of the old one and delete " + marker);
        }
        return new PeerResponse.Noted();
    }

    private synchronized void refuse(String reason) {
        try {
            AtomicFile.write(marker, out -> out.write(reason.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", marker, e.toString());
        }
        refusal = reason;
    }
}
