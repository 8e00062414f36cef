package io.holdfast.raft.membership;

import io.holdfast.disk.Identity;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.membership.BootstrapDecision.Verdict;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Introduction;
import io.holdfast.raft.storage.RestoreMark;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the other nodes for their identities until the {@link BootstrapDecision} of a node with an empty disk is final. */
public final class ClusterBootstrap {

    private static final long RPC_TIMEOUT_MILLIS = 1_000;

    /** How long a founder looks for an existing cluster: enough for a {@link FounderGuard} to send two notices. */
    private static final Duration SEARCH = Duration.ofMillis(2_500);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);

    private final PeerDirectory peerDirectory;
    private final String clusterName;
    private final int dataGroups;
    private final Duration search;
    private final String advice;
    private final PeerClients peerClients;
    private final SecureRandom random = new SecureRandom();
    private volatile String waitsFor = "";

    public ClusterBootstrap(NodeSetup setup, PeerClients peerClients) {
        var cluster = setup.cluster();
        this.peerDirectory = setup.members();
        this.clusterName = cluster.name();
        this.dataGroups = setup.groups().dataGroups();
        this.search = cluster.members().size() == 1 || !cluster.discover().isEmpty() ? SEARCH : Duration.ZERO;
        var warning = setup.restoreWarning();
        this.advice = warning == null ? "" : "; " + warning;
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
            if (!waitsFor.equals(reason + advice)) {
                waitsFor = reason + advice;
                LOG.info("waiting to join: {}", waitsFor);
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
        boolean mayFound = !mustJoin && !peerDirectory.joins() && !peerDirectory.hasHints();
        var incarnation = HexFormat.of().toHexDigits(random.nextInt());
        return new BootstrapDecision(
                        clusterName,
                        dataGroups,
                        self,
                        PeerDirectory.incarnation(self.node(), incarnation),
                        mayFound ? peerDirectory.others() : null)
                .given(peerDirectory.contactAddresses(), introductions, isSearching);
    }

    /** Asks the reachable nodes of this node's cluster for its current members. */
    public void learnMembers(Identity self) {
        var nodes = latestNodes(introductions(self).values(), self.clusterId());
        if (!nodes.isEmpty()) {
            peerDirectory.learn(nodes);
        }
    }

    /** The most recent node registry of the cluster among the answers. Spares and cut-off nodes may have older ones. */
    static List<NodeRecord> latestNodes(Collection<Introduction> answers, String clusterId) {
        return answers.stream()
                .filter(answer -> answer.clusterId().equals(clusterId))
                .map(Introduction::knownNodes)
                .max(NodeRegistry.RECENCY)
                .orElse(List.of());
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

    private static @Nullable Introduction introductionOf(CompletableFuture<PeerResponse> answer) {
        return answer.handle((value, failure) -> value instanceof Introduction introduction ? introduction : null)
                .join();
    }
}
