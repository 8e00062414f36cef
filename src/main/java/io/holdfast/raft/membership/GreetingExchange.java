package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.peer.GreetingMessage;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.store.Identity;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges {@link GreetingMessage}s with the other nodes, which works without a leader. See docs/internals/membership.md. */
public final class GreetingExchange {

    private static final long TIMEOUT_MILLIS = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(GreetingExchange.class);

    private final String clusterName;
    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final Supplier<Identity> identity;
    private final ClusterConflicts conflicts;
    private final AddressFile addressFile;
    private final List<String> groupNames;
    private final long startMillis = nowMillis();

    /** When a leader last reached this node, or else when it began to wait for one, by group. */
    private final Map<String, Long> leaderMillis = new ConcurrentHashMap<>();

    private final Map<String, GreetingMessage> latest = new ConcurrentHashMap<>();

    GreetingExchange(
            NodeSetup setup, PeerClients peerClients, Supplier<Identity> identity, ClusterConflicts conflicts) {
        this.clusterName = setup.cluster().name();
        this.peerDirectory = setup.members();
        this.peerClients = peerClients;
        this.identity = identity;
        this.conflicts = conflicts;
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

    /** Greets all known addresses, and waits for the responses, any of which may make this node refuse to serve. */
    public void greetAtStart(Collection<RaftPeer> voters) {
        greet(peerDirectory.allAddresses(), voters).join();
    }

    /**
     * Called about every second.
     *
     * @param isSearching whether a node does not respond at its current address
     */
    void tick(List<LocalGroup> groups, boolean isSearching) {
        for (var group : groups) {
            var view = RaftGroupStatuses.of(group, peerDirectory);
            if (!leaderMillis.containsKey(group.name()) || (view.leader() != null && !view.isCutOff())) {
                leaderMillis.put(group.name(), nowMillis());
            }
        }
        var here = groups.getFirst().division();
        var addresses = isSearching
                        || peerDirectory.others().isEmpty()
                        || (here != null && groups.getFirst().leader() == null)
                ? searchAddresses()
                : peerDirectory.others().stream().map(ClusterNode::address).toList();
        latest.keySet().removeIf(node -> peerDirectory.node(node) == null);
        if (!identity.get().removed()) {
            var unused = greet(
                    addresses, here == null ? List.of() : here.getRaftConf().getCurrentPeers());
        }
        addressFile.update();
    }

    /** Includes the addresses that others know, because two nodes may each have missed the other's move. */
    private Collection<String> searchAddresses() {
        var addresses = new LinkedHashSet<>(peerDirectory.allAddresses());
        latest.values().forEach(greeting -> addresses.addAll(greeting.knownAddresses()));
        addresses.remove(peerDirectory.self().address());
        return addresses;
    }

    private CompletableFuture<Void> greet(Collection<String> addresses, Collection<RaftPeer> voters) {
        var request = new PeerRequest.Greet(own());
        return CompletableFuture.allOf(addresses.stream()
                .map(address -> peerClients
                        .ask(address, request, TIMEOUT_MILLIS)
                        .thenAccept(response -> {
                            if (response instanceof PeerResponse.Greeted(var theirs)) {
                                receive(theirs);
                                // A host name may still resolve to an IP address that another node has taken over.
                                if (theirs.address().equals(address)) {
                                    conflicts.decide(theirs, voters);
                                }
                            }
                        })
                        .exceptionally(failure -> {
                            LOG.debug("the greeting of {} has failed: {}", address, failure.toString());
                            return null;
                        }))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Answers {@link PeerRequest.Greet}; never blocks. */
    public PeerResponse answer(GreetingMessage theirs) {
        var self = identity.get();
        if (self.clusterId().isEmpty() || self.removed()) {
            return new PeerResponse.Declined("this node belongs to no cluster");
        }
        receive(theirs);
        return new PeerResponse.Greeted(own());
    }

    private void receive(GreetingMessage theirs) {
        conflicts.observe(theirs);
        if (theirs.clusterId().equals(identity.get().clusterId())) {
            peerDirectory.announce(theirs.peer(), theirs.address());
            latest.put(theirs.node(), theirs);
        }
    }

    private GreetingMessage own() {
        var self = identity.get();
        long now = nowMillis();
        var leaderless = groupNames.stream()
                .filter(group -> now - leaderMillis.getOrDefault(group, startMillis) >= FailureDetector.FAILED_MILLIS)
                .toList();
        boolean isAnyLeaderless =
                latest.values().stream().anyMatch(other -> !other.leaderless().isEmpty());
        return new GreetingMessage(
                clusterName,
                self.clusterId(),
                conflicts.restoredFrom(),
                self.peer(),
                peerDirectory.self().address(),
                leaderless,
                isAnyLeaderless ? List.copyOf(peerDirectory.announcements().values()) : List.of());
    }

    /** The groups in which no leader reaches the node, according to its last greeting. */
    List<String> leaderless(String node) {
        var greeting = node.equals(peerDirectory.self().node()) ? own() : latest.get(node);
        return greeting == null ? List.of() : greeting.leaderless();
    }

    private static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }
}
