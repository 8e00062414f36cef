package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.disk.Identity;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.raft.peer.PeerResponse.Introduction;
import io.holdfast.raft.storage.RestoreMark;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node with an empty disk founds the cluster, joins it under a new peer id, refuses to take part, or
 * waits. The result depends on the components and the answers alone.
 *
 * <p>Each disk has a random id, its birth, generated when it was first used. A cluster is formed from the births of all
 * its initial members, so they must all be running at the same time with empty disks. A member that finds itself
 * listed with another birth has lost its disk; one that finds its own birth is a founder that is starting late. See
 * docs/internals/membership.md.
 *
 * @param self the identity on the disk, which has no cluster id
 * @param newPeer the peer id under which the node would join
 * @param otherFounders the other configured members; null if the node must not found a cluster
 */
public record BootstrapDecision(
        String clusterName,
        int dataGroups,
        Identity self,
        String newPeer,
        @Nullable List<ClusterNode> otherFounders) {

    /** The decision for a node with an empty disk. */
    public sealed interface Verdict {

        /** All initial members are new, or formed the cluster with this disk: start as a founder. */
        record Found(Identity identity, List<NodeRecord> knownNodes) implements Verdict {}

        /** The cluster exists and was not formed with this disk: join under a new peer id. */
        record Rejoin(Identity identity, List<NodeRecord> knownNodes) implements Verdict {}

        /** The cluster exists but conflicts with this node's configuration: the node cannot join. */
        record Refuse(String reason) implements Verdict {}

        /** Undecided; retry. */
        record Wait(String reason) implements Verdict {}
    }

    /**
     * @param asked the addresses that were asked
     * @param introductions the answers, by address
     * @param isSearching whether a cluster that this node does not know of may still notify it
     */
    Verdict given(List<String> asked, Map<String, Introduction> introductions, boolean isSearching) {
        for (var introduction : introductions.values()) {
            if (!introduction.clusterId().isEmpty()) {
                return join(
                        introduction, ClusterBootstrap.latestNodes(introductions.values(), introduction.clusterId()));
            }
        }
        if (otherFounders == null) {
            return new Verdict.Wait("no member of cluster " + clusterName + " responds at " + asked);
        }
        return isSearching
                ? new Verdict.Wait("looking for an existing cluster before forming one")
                : found(otherFounders, introductions);
    }

    private Verdict found(List<ClusterNode> others, Map<String, Introduction> introductions) {
        var births = new TreeMap<>(Map.of(self.node(), self.birth()));
        var silent = new ArrayList<String>();
        var different = new ArrayList<String>();
        var unlike = new ArrayList<String>();
        for (var other : others) {
            var introduction = introductions.get(other.address());
            if (introduction == null) {
                silent.add(other.node());
            } else if (introduction.dataGroups() != dataGroups) {
                different.add(introduction.node() + " has " + introduction.dataGroups());
            } else if (!RestoreMark.isSame(introduction.birth(), RestoreMark.of(self.birth()))) {
                unlike.add(introduction.node());
            } else {
                births.put(introduction.node(), introduction.birth());
            }
        }
        if (!different.isEmpty()) {
            return new Verdict.Wait("holdfast.data-groups is " + dataGroups + " here, and "
                    + String.join(", ", different) + "; set the same number on all nodes");
        }
        if (!unlike.isEmpty()) {
            return new Verdict.Wait("holdfast.restore is not the same backup here and on " + String.join(", ", unlike)
                    + "; set it to the same one on all initial members, or on none");
        }
        return silent.isEmpty()
                ? new Verdict.Found(identity(self.node(), clusterId(births), births), List.of())
                : new Verdict.Wait("forming the cluster requires all initial members; no response from "
                        + String.join(", ", silent));
    }

    private Verdict join(Introduction known, List<NodeRecord> nodes) {
        var mismatch = groupMismatch(dataGroups, known.dataGroups());
        if (mismatch != null) {
            return new Verdict.Refuse(mismatch);
        }
        if (RestoreMark.of(self.birth()) != null
                && !RestoreMark.isRestored(known.founders().values())) {
            return new Verdict.Refuse("holdfast.restore is set, but cluster " + known.clusterId()
                    + " exists already and was not restored; nothing was changed. Remove the property to join it, or"
                    + " restore into nodes that all have empty data directories");
        }
        return self.birth().equals(known.founders().get(self.node()))
                ? new Verdict.Found(identity(self.node(), known.clusterId(), known.founders()), nodes)
                : new Verdict.Rejoin(identity(newPeer, known.clusterId(), known.founders()), nodes);
    }

    /** Why a node configured with this number of data groups cannot take part in the cluster; null if it can. */
    public static @Nullable String groupMismatch(int configured, int formedWith) {
        return configured == formedWith
                ? null
                : "holdfast.data-groups is " + configured + ", but the cluster was formed with " + formedWith
                        + ", which cannot be changed; set holdfast.data-groups=" + formedWith;
    }

    private Identity identity(String peer, String clusterId, Map<String, String> births) {
        return new Identity(self.node(), self.birth(), peer, clusterId, dataGroups, births);
    }

    /** Every founder derives the same id from the founders' births, without further messages. */
    private String clusterId(Map<String, String> births) {
        return UUID.nameUUIDFromBytes((clusterName + new TreeMap<>(births)).getBytes(StandardCharsets.UTF_8))
                .toString();
    }
}
