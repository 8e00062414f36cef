package io.holdfast.raft.membership;

import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.disk.AtomicFile;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.GreetingMessage;
import io.holdfast.raft.peer.PeerDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which node stops when two clusters meet under one list of members. A restored cluster prevails over the one
 * whose backup it restored. Otherwise a founder that is the only voter stops. A cluster of several voters only reports
 * the other node, which may be a stranger at a reused address.
 */
public final class ClusterConflicts {

    private static final Duration NOTICE_VALIDITY = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(ClusterConflicts.class);

    /** @param message of the form "cause; remedy" */
    private record Conflict(FindingCode code, FindingSubject subject, String message) {}

    private final ClusterProperties cluster;
    private final PeerDirectory peerDirectory;
    private final LocalNode local;

    /** Holds the refusal, so that a restart does not serve the second cluster again. */
    private final Path marker;

    /** A description of each known node that belongs to another cluster. */
    private final Map<String, Conflict> errors = new ConcurrentHashMap<>();

    /** When each passing conflict was last observed. */
    private final Map<Conflict, Long> notices = new ConcurrentHashMap<>();

    private volatile String restoredFrom = "";

    ClusterConflicts(NodeSetup setup, LocalNode local) {
        this.cluster = setup.cluster();
        this.peerDirectory = setup.members();
        this.local = local;
        this.marker = Objects.requireNonNull(setup.node().dataDir()).resolve("second-cluster");
    }

    /** Why this node has yielded to another cluster, in this run or an earlier one; null if it has not. */
    public @Nullable String recordedRefusal() {
        try {
            return Files.exists(marker) ? Files.readString(marker) : null;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + marker, e);
        }
    }

    /** Sets the id of the cluster whose backup this node has restored; empty if there is none. */
    public void restoredFrom(String clusterId) {
        restoredFrom = clusterId;
    }

    String restoredFrom() {
        return restoredFrom;
    }

    /** The unresolved conflicts, each with its remedy. */
    public List<String> errors() {
        return unresolved().map(Conflict::message).sorted().toList();
    }

    /** The same conflicts as findings. */
    public List<Finding> findings() {
        var introduction = peerDirectory.self().node() + " reports that ";
        return unresolved()
                .map(conflict ->
                        Finding.ofMessage(conflict.code(), conflict.subject(), introduction, conflict.message()))
                .toList();
    }

    private Stream<Conflict> unresolved() {
        errors.keySet().removeIf(node -> peerDirectory.node(node) == null);
        dropOldNotices();
        return Stream.concat(errors.values().stream(), notices.keySet().stream());
    }

    /** Logs a conflict, and reports it until it has not been observed for a while. */
    void notice(FindingCode code, FindingSubject subject, String error) {
        dropOldNotices();
        if (notices.put(new Conflict(code, subject, error), System.nanoTime()) == null) {
            LOG.error(error);
        }
    }

    private void dropOldNotices() {
        notices.values().removeIf(nanos -> System.nanoTime() - nanos > NOTICE_VALIDITY.toNanos());
    }

    /** Reports a leader of the cluster that this node has restored. Nodes below level 7 do not stop by themselves. */
    void observeReplacedLeader(String address) {
        notice(
                FindingCode.CLUSTER_DUPLICATED,
                FindingSubject.CLUSTER,
                "this cluster was restored from one that is still serving at " + address
                        + ", so both grant locks; stop all nodes of one of them");
    }

    /** Records whether a known node belongs to another cluster. */
    void observe(GreetingMessage other) {
        var known = peerDirectory.node(other.node());
        if (other.clusterId().equals(local.identity().clusterId())) {
            errors.remove(other.node());
        } else if (known != null
                && !known.equals(peerDirectory.self())
                && known.address().equals(other.address())) {
            var error =
                    ("%1$s at %2$s belongs to another cluster (%3$s, id %4$s). To make it a member of this one, stop it,"
                                    + " move the contents of its data directory elsewhere, and start it with holdfast.cluster.name=%5$s"
                                    + " and holdfast.cluster.discover=%6$s."
                                    + " Otherwise delete it from holdfast.cluster.members and, if it ever was a member, run: holdfast node remove %1$s --force")
                            .formatted(
                                    other.node(),
                                    other.address(),
                                    other.cluster(),
                                    other.clusterId(),
                                    cluster.name(),
                                    peerDirectory.self().address());
            var conflict = new Conflict(FindingCode.NODE_FOREIGN, FindingSubject.node(other.node()), error);
            if (!conflict.equals(errors.put(other.node(), conflict))) {
                LOG.error(error);
            }
        }
    }

    /** Makes this node stop if the other one, which has responded at its own address, prevails. */
    void decide(GreetingMessage other, Collection<RaftPeer> voters) {
        var self = local.identity();
        if (other.clusterId().equals(self.clusterId()) || !other.cluster().equals(cluster.name())) {
            return;
        }
        boolean isVoter = voters.stream()
                .anyMatch(
                        voter -> PeerDirectory.nodeOf(voter.getId().toString()).equals(other.node())
                                && peerDirectory.addressOf(voter).equals(other.address()));
        if (isVoter && other.restoredFrom().equals(self.clusterId())) {
            refuse(
                    "this node's cluster was replaced: " + other.node() + " has restored its backup as cluster "
                            + other.clusterId(),
                    other.address());
        } else if (peerDirectory.isListed(other.node(), other.address())) {
            yieldIfAlone(
                    other.clusterId(),
                    other.address(),
                    voters.stream().map(voter -> voter.getId().toString()).toList());
        }
    }

    /** Makes this node stop if it is the only founder and voter, and has not restored the other cluster. */
    void yieldIfAlone(String otherClusterId, String address, List<String> voters) {
        var self = local.identity();
        if (self.founders().size() == 1
                && voters.equals(List.of(self.node()))
                && !otherClusterId.equals(restoredFrom)) {
            refuse(
                    "this node has founded a second cluster: the member at " + address + " belongs to cluster "
                            + otherClusterId,
                    address);
        }
    }

    private synchronized void refuse(String cause, String address) {
        if (Files.exists(marker)) {
            return;
        }
        var reason = cause + ". To join that one, move the contents of " + marker.getParent()
                + " elsewhere and start this node with " + joinSetting(List.of(address))
                + ". To keep this node's data instead, stop all nodes of that cluster, and delete "
                + marker
                + ". Another holdfast.cluster.name lets both clusters run, but they share no locks, so no client may use both";
        try {
            AtomicFile.write(marker, out -> out.write(reason.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", marker, e.toString());
        }
        local.refuse(reason);
    }

    /** The property with which this node finds a cluster at these addresses; {@code join} needs a list of one member. */
    public String joinSetting(List<String> addresses) {
        return "holdfast.cluster." + (cluster.members().size() == 1 ? "join=" : "discover=")
                + String.join(",", addresses);
    }
}
