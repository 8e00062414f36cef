package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Introduction;
import io.holdfast.raft.storage.RestoreMark;
import io.holdfast.store.Identity;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a node with an empty disk founds the cluster, joins it again under a new peer id, refuses to take
 * part, or waits. Each disk has a random id, its birth, generated when it was first used. A cluster is formed from the
 * births of all its initial members, so they must all be running at the same time with empty disks. A member that
 * finds itself listed with another birth has lost its disk; one that finds its own birth is a founder that is starting
 * late. See docs/internals/membership.md.
 */
public final class ClusterBootstrap {

    /** The decision for a node with an empty disk. */
    public sealed interface Verdict {

        /** All initial members are new, or formed the cluster with this disk: start as a founder. */
        record Found(Identity identity) implements Verdict {}

        /** The cluster exists and was not formed with this disk: join under a new peer id. */
        record Rejoin(Identity identity) implements Verdict {}

        /** The cluster exists but conflicts with this node's configuration: the node cannot join. */
        record Refuse(String reason) implements Verdict {}

        /** Undecided; retry. */
        record Wait(String reason) implements Verdict {}
    }

    private static final long RPC_TIMEOUT_MILLIS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);

    private final PeerDirectory peerDirectory;
    private final String clusterName;
    private final int dataGroups;
    private final PeerClients peerClients;
    private volatile String waitsFor = "";

    public ClusterBootstrap(PeerDirectory peerDirectory, String clusterName, int dataGroups, PeerClients peerClients) {
        this.peerDirectory = peerDirectory;
        this.clusterName = clusterName;
        this.dataGroups = dataGroups;
        this.peerClients = peerClients;
    }

    /** Asks the other nodes until it is decided what to do; returns a {@code Wait} only if the node stops first. */
    public Verdict decide(Identity self, BooleanSupplier isStopping) {
        while (!isStopping.getAsBoolean()) {
            var verdict = peerDirectory.joins() ? askForCluster(self) : askFounders(self);
            if (!(verdict instanceof Verdict.Wait(var reason))) {
                return verdict;
            }
            if (!reason.equals(waitsFor)) {
                waitsFor = reason;
                LOG.info("waiting to join: {}", reason);
            }
            CoordinationGroupJoin.pause();
        }
        return new Verdict.Wait(waitsFor);
    }

    /** The latest reason why the bootstrap was waiting; empty if it never had to wait. */
    public String waitsFor() {
        return waitsFor;
    }

    /** A node that is configured to join asks every known address, and never forms a cluster. */
    private Verdict askForCluster(Identity self) {
        for (var introduction : introductions(self)) {
            if (!introduction.clusterId().isEmpty()) {
                return join(self, introduction);
            }
        }
        return new Verdict.Wait(
                "no member of cluster " + clusterName + " responds at " + peerDirectory.contactAddresses());
    }

    /** The identity responses of all reachable nodes with this cluster name. */
    List<Introduction> introductions(Identity self) {
        var request = new PeerRequest.Introduce(clusterName, self.node(), self.birth());
        var answers = peerDirectory.contactAddresses().stream()
                .map(address -> peerClients.ask(address, request, RPC_TIMEOUT_MILLIS))
                .toList();
        var introductions = new ArrayList<Introduction>();
        for (var answer : answers) {
            var introduction = introductionOf(answer);
            if (introduction != null && introduction.cluster().equals(clusterName)) {
                introductions.add(introduction);
            }
        }
        return introductions;
    }

    private Verdict askFounders(Identity self) {
        var request = new PeerRequest.Introduce(clusterName, self.node(), self.birth());
        var answers = new ArrayList<CompletableFuture<PeerResponse>>();
        for (var other : peerDirectory.others()) {
            answers.add(peerClients.ask(other.address(), request, RPC_TIMEOUT_MILLIS));
        }
        var births = new TreeMap<>(Map.of(self.node(), self.birth()));
        var silent = new ArrayList<String>();
        var different = new ArrayList<String>();
        var unlike = new ArrayList<String>();
        var others = peerDirectory.others();
        for (int i = 0; i < answers.size(); i++) {
            var introduction = introductionOf(answers.get(i));
            if (introduction == null || !isExpected(introduction, others.get(i))) {
                silent.add(others.get(i).node());
            } else if (!introduction.clusterId().isEmpty()) {
                return join(self, introduction);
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
                ? new Verdict.Found(founder(self, clusterId(clusterName, births), births))
                : new Verdict.Wait("forming the cluster requires all initial members; no response from "
                        + String.join(", ", silent));
    }

    /** Why a node configured with this number of data groups cannot take part in the cluster; null if it can. */
    public static @Nullable String refusal(int configured, int formedWith) {
        return configured == formedWith
                ? null
                : "holdfast.data-groups is " + configured + ", but the cluster was formed with " + formedWith
                        + ", which cannot be changed; set holdfast.data-groups=" + formedWith;
    }

    private static @Nullable Introduction introductionOf(CompletableFuture<PeerResponse> answer) {
        return answer.handle((value, failure) -> value instanceof Introduction introduction ? introduction : null)
                .join();
    }

    private boolean isExpected(Introduction introduction, ClusterNode clusterNode) {
        return introduction.cluster().equals(clusterName) && introduction.node().equals(clusterNode.node());
    }

    private Verdict join(Identity self, Introduction known) {
        var refusal = refusal(dataGroups, known.dataGroups());
        if (refusal != null) {
            return new Verdict.Refuse(refusal);
        }
        if (RestoreMark.of(self.birth()) != null
                && !RestoreMark.isRestored(known.founders().values())) {
            return new Verdict.Refuse("holdfast.restore is set, but cluster " + known.clusterId()
                    + " exists already and was not restored; nothing was changed. Remove the property to join it, or"
                    + " restore into nodes that all have empty data directories");
        }
        peerDirectory.learn(known.knownNodes());
        if (self.birth().equals(known.founders().get(self.node()))) {
            return new Verdict.Found(founder(self, known.clusterId(), known.founders()));
        }
        var incarnation = new byte[4];
        new SecureRandom().nextBytes(incarnation);
        return new Verdict.Rejoin(new Identity(
                self.node(),
                self.birth(),
                PeerDirectory.incarnation(self.node(), HexFormat.of().formatHex(incarnation)),
                known.clusterId(),
                dataGroups,
                known.founders()));
    }

    private Identity founder(Identity self, String clusterId, Map<String, String> births) {
        return new Identity(self.node(), self.birth(), self.node(), clusterId, dataGroups, births);
    }

    /**
     * The cluster id. It is derived from the founders' disk ids (births), so that every founder computes the same one
     * without further messages.
     */
    static String clusterId(String clusterName, Map<String, String> births) {
        return UUID.nameUUIDFromBytes((clusterName + new TreeMap<>(births)).getBytes(StandardCharsets.UTF_8))
                .toString();
    }
}
