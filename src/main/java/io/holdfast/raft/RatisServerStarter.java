package io.holdfast.raft;

import io.holdfast.disk.Identity;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.ratis.ConsensusRequestInterceptor;
import io.holdfast.raft.ratis.DurableReplyInterceptor;
import io.holdfast.raft.ratis.RatisServer;
import io.holdfast.raft.ratis.RatisSettings;
import io.holdfast.raft.ratis.RoleThreads;
import io.holdfast.raft.ratis.SocketTransport;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.storage.StorageRefusedException;
import io.holdfast.raft.transport.PeerAddress;
import io.holdfast.raft.transport.PeerPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;

/** Starts the Ratis server under a peer id, with the groups that this node has on disk. */
final class RatisServerStarter {

    private final NodeSetup setup;
    private final Path storage;
    private final LogBudget budget;
    private final SharedStorage sharedStorage;
    private final LocalGroups groups;
    private final PeerService service;
    private final RaftProperties settings;

    /** @param storage the directory in which Ratis keeps the groups */
    RatisServerStarter(
            NodeSetup setup,
            Path storage,
            LogBudget budget,
            SharedStorage sharedStorage,
            LocalGroups groups,
            PeerService service) {
        this.setup = setup;
        this.storage = storage;
        this.budget = budget;
        this.sharedStorage = sharedStorage;
        this.groups = groups;
        this.service = service;
        this.settings = RatisSettings.properties(setup.tuning(), place());
        applyElectionTimeout();
    }

    /** Adapts the election timeout to the links of a node that is about to open its first groups. */
    void measureLinks(Identity identity) {
        groups.electionTuner().measure(identity.founders().keySet());
        applyElectionTimeout();
    }

    private void applyElectionTimeout() {
        RatisSettings.timing(settings, groups.electionTuner().timeout(), isAlone());
    }

    /** @param prepared the groups that may be on disk */
    RatisServer start(String peer, List<Prepared> prepared) {
        applyElectionTimeout();
        var interceptor = new ConsensusRequestInterceptor(peer, groups::isHeldBack);
        var endpoint = new SocketTransport.Endpoint(
                address(),
                setup.tls(),
                setup.members()::addressOf,
                groups.roundTrips(),
                setup.scheduler(),
                service,
                List.of(interceptor, new DurableReplyInterceptor(groups)),
                new RoleThreads());
        RatisServer created = null;
        try {
            var starting = RatisServer.of(peer, groups::machine, settings, endpoint, interceptor);
            created = starting;
            var opening = prepared.stream()
                    .filter(Prepared::isOnDisk)
                    .map(Prepared::group)
                    .toList();
            opening.forEach(group -> group.attach(starting));
            // Until all groups are open, clients cannot reach this node, which may already lead some: silent sessions
            // must not expire during that time.
            opening.forEach(group -> group.leaderTasks().beginTransfer());
            starting.start();
            opening.forEach(group -> group.leaderTasks().endTransfer(0));
            return starting;
        } catch (RuntimeException e) {
            var failure = sharedStorage.failure();
            if (created != null) {
                // The groups open before the port, and their threads would keep the process alive.
                created.close(NodeParticipation.CLOSE_TIMEOUT);
            }
            throw failure == null ? e : new StorageRefusedException(String.valueOf(failure.getMessage()), e);
        }
    }

    /** Opens the peer port without a Raft server, which would open the groups on disk. */
    PeerPort openPortOnly() {
        try {
            return PeerPort.open(
                    address(), List.of(service.definition()), setup.tls().certificates());
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private InetSocketAddress address() {
        var node = setup.node();
        int port = node.peerPort() != 0
                ? node.peerPort()
                : PeerAddress.parse(setup.members().self().address()).port();
        return node.peerHost().isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(node.peerHost(), port);
    }

    private RatisSettings.Place place() {
        long segmentBytes = budget.segmentBytes(setup.tuning().segmentSize().toBytes());
        return new RatisSettings.Place(storage, segmentBytes, setup.runtime().heapBytes(), isAlone());
    }

    /** Whether this node knows of no other. Nodes that join later are taken into account at the next start. */
    private boolean isAlone() {
        return setup.members().others().isEmpty()
                && !setup.members().joins()
                && !setup.members().hasHints();
    }
}
