package io.holdfast.raft.membership;

import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Introduction;
import io.holdfast.raft.storage.RestoreMark;
import io.holdfast.store.Identity;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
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

    /** How long a founder looks for an existing cluster: enough for a {@link FounderGuard} to send two notices. */
    private static final Duration SEARCH = Duration.ofMillis(2_500);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);

    private final PeerDirectory peerDirectory;
    private final String clusterName;
    private final int dataGroups;
    private final Duration search;
    private final PeerClients peerClients;
    private volatile String waitsFor = "";

    public ClusterBootstrap(NodeSetup setup, PeerClients peerClients) {
        var cluster = setup.cluster();
        this.peerDirectory = setup.members();
        this.clusterName = cluster.name();
        this.dataGroups = setup.groups().dataGroups();
        this.search = cluster.members().size() == 1 || !cluster.discover().isEmpty() ? SEARCH : Duration.ZERO;
        this.peerClients = peerClients;
    }

    /**
     * Asks the other nodes until it is decided what to do; returns a {@code Wait} only if the node stops first.
     *
     * @param wasMember whether the node has moved its data aside in order to rejoin, and so must not form a cluster
     */
    public Verdict decide(Identity self, boolean wasMember, BooleanSupplier isStopping) {
        long searchEnd = System.nanoTime() + search.toNanos();
        while (!isStopping.getAsBoolean()) {
            var verdict = decideOnce(
                    self, wasMember && RestoreMark.of(self.birth()) == null, System.nanoTime() - searchEnd < 0);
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

    private Verdict decideOnce(Identity self, boolean mustJoin, boolean isSearching) {
        var introductions = introductions(self);
        if (!peerDirectory.joins()) {
            // A founder's address may have been reassigned.
            peerDirectory
                    .others()
                    .forEach(other -> introductions.computeIfPresent(
                            other.address(), (_, answer) -> answer.node().equals(other.node()) ? answer : null));
        }
        for (var introduction : introductions.values()) {
            if (!introduction.clusterId().isEmpty()) {
                return join(self, introduction);
            }
        }
        if (mustJoin || peerDirectory.joins() || peerDirectory.hasHints()) {
            return new Verdict.Wait(
                    "no member of cluster " + clusterName + " responds at " + peerDirectory.contactAddresses());
        }
        return isSearching
                ? new Verdict.Wait("looking for an existing cluster before forming one")
                : found(self, introductions);
    }

    /** Asks the reachable nodes of this node's cluster for its current members. */
    public void learnMembers(Identity self) {
        introductions(self).values().stream()
                .filter(other -> other.clusterId().equals(self.clusterId())
                        && !other.knownNodes().isEmpty())
                .forEach(other -> peerDirectory.learn(other.knownNodes()));
    }

    /** The identity responses of all reachable nodes with this cluster name, by address. */
    Map<String, Introduction> introductions(Identity self) {
        var request = new PeerRequest.Introduce(clusterName, self.node(), self.birth());
        var answers = new LinkedHashMap<String, CompletableFuture<PeerResponse>>();
        peerDirectory
                .contactAddresses()
                .forEach(address -> answers.put(address, peerClients.ask(address, request, RPC_TIMEOUT_MILLIS)));
        var introductions = new LinkedHashMap<String, Introduction>();
        answers.forEach((address, answer) -> {
            var introduction = introductionOf(answer);
            if (introduction != null && introduction.cluster().equals(clusterName)) {
                introductions.put(address, introduction);
            }
        });
        return introductions;
    }

    private Verdict found(Identity self, Map<String, Introduction> introductions) {
        var births = new TreeMap<>(Map.of(self.node(), self.birth()));
        var silent = new ArrayList<String>();
        var different = new ArrayList<String>();
        var unlike = new ArrayList<String>();
        for (var other : peerDirectory.others()) {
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
