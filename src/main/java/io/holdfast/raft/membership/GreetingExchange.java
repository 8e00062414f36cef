package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.core.FeatureBound;
import io.holdfast.disk.Identity;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.peer.GreetingMessage;
import io.holdfast.raft.peer.LinkReport;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges {@link GreetingMessage}s with the other nodes, which works without a leader. Between processes that know each
 * other, greetings travel in heartbeats. See docs/internals/membership.md.
 */
public final class GreetingExchange {

    private static final long TIMEOUT_MILLIS = 2_000;

    /** Shorter, so that the claimant still waits for the verdict. */
    private static final long PROBE_MILLIS = 1_500;

    private static final String OUTDATED = "runs a version below feature level " + FeatureBound.RELEASED
            + ". Stop all nodes, and start them with this version";

    private static final Logger LOG = LoggerFactory.getLogger(GreetingExchange.class);

    private record Received(GreetingMessage greeting, long millis) {}

    private final String clusterName;
    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final LocalNode local;
    private final ClusterConflicts conflicts;
    private final LinkSurvey links;
    private final NameClaims claims;
    private final ActivityCounters counters;
    private final AddressFile addressFile;
    private final List<String> groupNames;
    private final LinkEvidence evidence = new LinkEvidence();
    private final String process = UUID.randomUUID().toString();
    private final long startMillis = nowMillis();

    /** When a leader last reached this node, or else when it began to wait for one, by group. */
    private final Map<String, Long> leaderMillis = new ConcurrentHashMap<>();

    /** The latest greeting of each node that has not failed. */
    private final Map<String, Received> latest = new ConcurrentHashMap<>();

    /** The addresses at which the last heartbeat has exchanged greetings. */
    private final Set<String> greetedByHeartbeat = ConcurrentHashMap.newKeySet();

    /** Whether this process is exiting in favor of another. It then claims nothing, which could stop that one too. */
    private volatile boolean isDisplaced;

    private volatile @Nullable String predecessor;

    GreetingExchange(
            NodeSetup setup,
            PeerClients peerClients,
            LocalNode local,
            ClusterConflicts conflicts,
            LinkSurvey links,
            NameClaims claims,
            ActivityCounters counters) {
        this.clusterName = setup.cluster().name();
        this.peerDirectory = setup.members();
        this.peerClients = peerClients;
        this.local = local;
        this.conflicts = conflicts;
        this.links = links;
        this.claims = claims;
        this.counters = counters;
        this.addressFile = new AddressFile(Objects.requireNonNull(setup.node().dataDir()), peerDirectory);
        this.groupNames = LocalGroups.names(setup.groups().dataGroups());
    }

    /** Enters the addresses on this node's disk into the directory. */
    public void recover(List<Prepared> groups) {
        addressFile.load();
        groups.stream()
                .flatMap(group -> group.members().stream())
                .filter(member -> !PeerDirectory.nodeOf(member.getId().toString())
                        .equals(peerDirectory.self().node()))
                .forEach(member -> peerDirectory.hint(peerDirectory.addressOf(member)));
    }

    /** Records that this process replaces the disk of an active peer. A removal of that peer then applies to it. */
    public void succeed(String peer) {
        predecessor = peer;
    }

    /** Whether the peer is this node's own, or the one that it replaces. */
    boolean isOwnOrPredecessor(String peer) {
        return peer.equals(local.identity().peer()) || peer.equals(predecessor);
    }

    /**
     * Greets all known addresses, and waits for the responses, any of which may make this node refuse to serve.
     *
     * @param self the identity under which the node is about to take part
     */
    public void greetAtStart(Identity self, Collection<RaftPeer> voters) {
        // Without a link report, which would count this node as running while its port is still closed.
        var round = new Round(own(self, false, List.of()), voters, true);
        // The first connections of a starting process may need the whole timeout.
        if (!greetAndCheckLevels(round)) {
            var _ = greetAndCheckLevels(round);
        }
    }

    /** Returns whether any node has responded to the greeting. */
    private boolean greetAndCheckLevels(Round round) {
        var addresses = peerDirectory.allAddresses();
        var checks = addresses.stream().map(this::refuseIfOutdated).toList();
        boolean isAnswered = round.greetAll(addresses).join();
        checks.forEach(CompletableFuture::join);
        return isAnswered;
    }

    /** Notes the groups in which a leader reaches this node; called every second. */
    void observeLeaders(List<LocalGroup> groups) {
        for (var group : groups) {
            var view = RaftGroupStatuses.of(group, peerDirectory);
            if (!leaderMillis.containsKey(group.name()) || (view.leader() != null && !view.isCutOff())) {
                leaderMillis.put(group.name(), nowMillis());
            }
        }
    }

    /**
     * Greets the addresses that heartbeats do not cover; called every second.
     *
     * @param isSearching whether a node does not respond at its current address
     */
    void tick(LocalGroup coordination, boolean isSearching) {
        var here = coordination.division();
        var addresses = isSearching
                        || peerDirectory.others().isEmpty()
                        || (here != null && coordination.leader() == null)
                ? searchAddresses()
                : peerDirectory.others().stream().map(ClusterNode::address).toList();
        long now = nowMillis();
        latest.values().removeIf(one -> now - one.millis() > FailureDetector.FAILED_MILLIS);
        var remaining = addresses.stream()
                .filter(address -> !greetedByHeartbeat.contains(address))
                .toList();
        greetedByHeartbeat.clear();
        if (!remaining.isEmpty() && !local.identity().removed()) {
            var voters = here == null ? List.<RaftPeer>of() : here.getRaftConf().getCurrentPeers();
            var unused = new Round(own(local.identity()), voters, false).greetAll(remaining);
        }
    }

    void storeAddresses() {
        addressFile.update();
    }

    /** This node's greeting; null if it claims no name in a cluster. */
    public @Nullable GreetingMessage forHeartbeat() {
        var self = local.identity();
        return claimsName(self) ? own(self) : null;
    }

    private boolean claimsName(Identity self) {
        return !self.clusterId().isEmpty() && !self.removed() && !isDisplaced;
    }

    /** Returns this node's greeting; null if the sender's claim has yet to be judged, which may block. */
    public @Nullable GreetingMessage answerHeartbeat(@Nullable GreetingMessage theirs) {
        var self = local.identity();
        if (theirs == null || !claimsName(self) || !claims.isHolder(theirs)) {
            return null;
        }
        long arrivedNanos = System.nanoTime();
        var unused = receive(theirs, () -> evidence.greeted(theirs.peer(), arrivedNanos));
        return own(self);
    }

    /** Receives the result of another node's {@link #answerHeartbeat}. */
    public void onHeartbeatResponse(String address, @Nullable GreetingMessage theirs, long sentNanos) {
        if (theirs != null) {
            var unused = receive(theirs, () -> evidence.answered(theirs.peer(), sentNanos));
            greetedByHeartbeat.add(address);
        }
    }

    /** Includes the addresses that others know, because two nodes may each have missed the other's move. */
    private Collection<String> searchAddresses() {
        var addresses = new LinkedHashSet<>(peerDirectory.allAddresses());
        latest.values().forEach(one -> addresses.addAll(one.greeting().knownAddresses()));
        addresses.remove(peerDirectory.self().address());
        return addresses;
    }

    /** One greeting to several nodes. */
    private final class Round {

        private final GreetingMessage own;
        private final Collection<RaftPeer> voters;
        private final boolean isAtStart;
        private final long startNanos = System.nanoTime();

        private Round(GreetingMessage own, Collection<RaftPeer> voters, boolean isAtStart) {
            this.own = own;
            this.voters = voters;
            this.isAtStart = isAtStart;
        }

        /** The result tells whether any node has responded. */
        CompletableFuture<Boolean> greetAll(Collection<String> addresses) {
            return addresses.stream()
                    .map(this::greet)
                    .reduce(
                            CompletableFuture.completedFuture(false),
                            (one, other) -> one.thenCombine(other, Boolean::logicalOr));
        }

        private CompletableFuture<Boolean> greet(String address) {
            return send(address, own, TIMEOUT_MILLIS)
                    .thenAccept(response -> onResponse(address, response))
                    .handle((_, failure) -> {
                        if (failure != null) {
                            LOG.debug("the greeting of {} has failed: {}", address, failure.toString());
                        }
                        return failure == null;
                    });
        }

        private void onResponse(String address, PeerResponse response) {
            if (response instanceof PeerResponse.NameTaken taken) {
                onNameTaken(taken);
            } else if (response instanceof PeerResponse.Greeted(var theirs)
                    && !local.identity().clusterId().isEmpty()) {
                var unused = receive(theirs, () -> evidence.answered(theirs.peer(), startNanos));
                // A host name may still resolve to an IP address that another node has taken over.
                if (theirs.address().equals(address)) {
                    conflicts.decide(theirs, voters);
                }
            }
        }

        /**
         * A running node obeys only the leader. After a partition, other nodes may disagree about which process is the
         * first, and would stop both.
         */
        private void onNameTaken(PeerResponse.NameTaken taken) {
            if (isAtStart || taken.isFromLeader()) {
                yieldTo(taken.address());
                return;
            }
            // Either process may be the leader, and no other node tells them of each other.
            var unused = send(taken.address(), own, TIMEOUT_MILLIS).thenAccept(response -> {
                if (response instanceof PeerResponse.NameTaken theirs && theirs.isFromLeader()) {
                    yieldTo(theirs.address());
                }
            });
        }
    }

    /** A node that does not respond is not refused. */
    private CompletableFuture<?> refuseIfOutdated(String address) {
        return peerClients
                .ask(address, new PeerRequest.Features(), TIMEOUT_MILLIS)
                .thenAccept(response -> {
                    if (response instanceof PeerResponse.Features theirs && theirs.level() < FeatureBound.RELEASED) {
                        local.refuse(theirs.node() + " at " + address + ' ' + OUTDATED);
                    }
                })
                .exceptionally(_ -> null);
    }

    private void yieldTo(String address) {
        isDisplaced = true;
        local.refuse(("%1$s is already running at %2$s, and a name belongs to one process. To add a node, set an"
                        + " unused holdfast.node.id and use an empty data directory. To move or replace %1$s,"
                        + " stop the other process first")
                .formatted(peerDirectory.self().node(), address));
    }

    private CompletableFuture<PeerResponse> send(String address, GreetingMessage own, long timeoutMillis) {
        return peerClients.ask(address, new PeerRequest.Greet(own), timeoutMillis);
    }

    /** Answers {@link PeerRequest.Greet}. Blocks only if a new process claims a known name. */
    public PeerResponse answer(GreetingMessage theirs) {
        var self = local.identity();
        if (theirs.process() == null) {
            return new PeerResponse.Declined("the sender " + OUTDATED);
        }
        if (!claimsName(self)) {
            return new PeerResponse.Declined("this node belongs to no cluster");
        }
        long arrivedNanos = System.nanoTime();
        Runnable onAccepted = () -> evidence.greeted(theirs.peer(), arrivedNanos);
        var rejection = theirs.isProbe() ? null : receive(theirs, onAccepted).join();

        return rejection == null ? new PeerResponse.Greeted(own(self)) : rejection;
    }

    /** The result is the rejection of the sender's claim to its name; null if there is none. */
    private CompletableFuture<PeerResponse.@Nullable NameTaken> receive(GreetingMessage theirs, Runnable onAccepted) {
        var self = local.identity();
        conflicts.observe(theirs);
        if (!theirs.clusterId().equals(self.clusterId())) {
            return CompletableFuture.completedFuture(null);
        }
        if (theirs.node().equals(self.node())) {
            return CompletableFuture.completedFuture(receiveUnderOwnName(theirs, own(self)));
        }
        return claims.judge(theirs, this::probe).whenComplete((rejection, _) -> {
            if (rejection == null) {
                latest.put(theirs.node(), new Received(theirs, nowMillis()));
                links.heard(theirs.links(), nowMillis());
                counters.heard(theirs.peer(), theirs.activity());
                onAccepted.run();
            }
        });
    }

    /** Yields to the leader only while no leader reaches this node, so that one which was deposed cannot stop it. */
    private PeerResponse.@Nullable NameTaken receiveUnderOwnName(GreetingMessage theirs, GreetingMessage own) {
        var rejection = claims.judgeOwn(theirs, own);
        if (rejection != null
                && !rejection.isFromLeader()
                && own.leaderless().contains(LocalGroups.COORDINATION)
                && theirs.leads(LocalGroups.COORDINATION)) {
            yieldTo(theirs.address());
        }
        return rejection;
    }

    private CompletableFuture<@Nullable GreetingMessage> probe(String address) {
        var self = local.identity();
        return send(address, own(self, true, List.of()), PROBE_MILLIS)
                .<@Nullable GreetingMessage>handle((response, _) -> response instanceof PeerResponse.Greeted(var theirs)
                                && theirs.clusterId().equals(self.clusterId())
                        ? theirs
                        : null);
    }

    private GreetingMessage own(Identity self) {
        return own(self, false, links.outgoing(nowMillis()));
    }

    private GreetingMessage own(Identity self, boolean isProbe, List<LinkReport> reports) {
        boolean isAnyLeaderless = latest.values().stream()
                .anyMatch(other -> !other.greeting().leaderless().isEmpty());
        return new GreetingMessage(
                clusterName,
                self.clusterId(),
                conflicts.restoredFrom(),
                self.peer(),
                peerDirectory.self().address(),
                ownLeaderless(),
                isAnyLeaderless ? List.copyOf(peerDirectory.announcements().values()) : List.of(),
                process,
                isProbe,
                reports,
                predecessor,
                counters.announced());
    }

    private List<String> ownLeaderless() {
        long now = nowMillis();
        return groupNames.stream()
                .filter(group -> now - leaderMillis.getOrDefault(group, startMillis) >= FailureDetector.FAILED_MILLIS)
                .toList();
    }

    /** The groups in which no leader reaches the node, according to its last greeting if that is recent. */
    List<String> leaderless(String node) {
        if (node.equals(peerDirectory.self().node())) {
            return ownLeaderless();
        }
        var greeting = latestOf(node);
        return greeting == null ? List.of() : greeting.leaderless();
    }

    /** The node's last greeting; null unless it is recent. */
    @Nullable
    GreetingMessage latestOf(String node) {
        var received = latest.get(node);
        return received == null ? null : received.greeting();
    }

    /** See {@link MembershipOperations#confirmMajority}. */
    boolean confirmMajority(List<String> peers) {
        return evidence.awaitMajority(local.identity().peer(), peers, System.nanoTime());
    }

    private static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }
}
