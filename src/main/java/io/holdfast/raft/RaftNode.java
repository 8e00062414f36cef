package io.holdfast.raft;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.raft.backup.ClusterRestore;
import io.holdfast.raft.backup.SnapshotCopies;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.group.DiskLimit;
import io.holdfast.raft.group.GroupGates;
import io.holdfast.raft.group.GroupTicker;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.MemoryLimit;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.membership.ClusterBootstrap;
import io.holdfast.raft.membership.ClusterMembership;
import io.holdfast.raft.membership.CoordinationGroupJoin;
import io.holdfast.raft.membership.DataGroupMembership;
import io.holdfast.raft.membership.DataGroupMemberships;
import io.holdfast.raft.membership.MembershipMaintenance;
import io.holdfast.raft.membership.OutdatedDisk;
import io.holdfast.raft.peer.LeaderCalls;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerMessenger;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.PeerSurvey;
import io.holdfast.raft.ratis.RatisServer;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.storage.SnapshotTrigger;
import io.holdfast.raft.verify.ReplicaVerifier;
import io.holdfast.store.Identity;
import io.holdfast.wire.Codec;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's Raft server and groups, from start to stop. A data directory that has an identity is recovered at once;
 * with an empty one, the node first finds out from the others whether it founds the cluster or joins it as a new peer.
 * See docs/internals/architecture.md.
 */
final class RaftNode {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LINGER = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

    private final NodeSetup setup;
    private final DataDirectory data;
    private final ClusterRestore restore;
    private final SharedStorage sharedStorage;
    private final DiskLimit disk;
    private final PeerClients peerClients;
    private final ClusterBootstrap clusterBootstrap;
    private final LocalGroups groups;
    private final OutdatedDisk outdatedDisk;
    private final RatisServerStarter engineStart;
    private final List<StateChangeLog> stateChangeLogs;
    private final LeaderCalls leaderCalls;
    private final RoutedDataGroups ports;
    private final ClusterMembership clusterMembership;
    private final GroupTicker groupTicker;
    private final DataGroupMemberships dataGroupMemberships;
    private final GroupGates gates = new GroupGates();
    private final PeerMessenger messenger;
    private final MemoryLimit memory;
    private final LocalNodeFigures figures;
    private final SnapshotBackup backup;
    private final ReplicaVerifier verifier;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile Identity identity;
    private volatile @Nullable RatisServer ratisServer;
    private volatile @Nullable CoordinationGroupJoin coordinationGroupJoin;
    private volatile @Nullable String refusal;

    private volatile boolean resigned;
    private volatile boolean leaving;

    /**
     * @param tolerance how much obsolete data may stay on disk before a snapshot frees it; null for a default based on
     *     the volume size
     */
    RaftNode(NodeSetup setup, SnapshotTrigger.@Nullable Tolerance tolerance) {
        this.setup = setup;
        var root = Objects.requireNonNull(setup.node().dataDir());
        this.data = new DataDirectory(root);
        this.restore = new ClusterRestore(setup, data);
        this.identity = restore.identity(setup.node().id());
        long volumeBytes = root.toFile().getTotalSpace();
        this.sharedStorage =
                new SharedStorage(root, tolerance == null ? SnapshotTrigger.Tolerance.usual(volumeBytes) : tolerance);
        var codec = new Codec(
                setup.primitives(), () -> clusterMembership().features().agreed());
        var messages = new PeerMessages(codec);
        int dataGroups = setup.groups().dataGroups();
        var budget = LogBudget.of(setup.tuning(), volumeBytes, 1 + dataGroups);
        this.disk = new DiskLimit(root, setup.tuning(), budget, sharedStorage, this::memory);
        this.peerClients = new PeerClients(messages, setup.tls(), () -> identity.clusterMark());
        this.clusterBootstrap =
                new ClusterBootstrap(setup.members(), setup.cluster().name(), dataGroups, peerClients);
        this.clusterMembership = new ClusterMembership(
                setup,
                peerClients,
                clusterBootstrap,
                new MembershipMaintenance.Node(() -> identity, this::onRemoved),
                this::groups);
        this.figures = new LocalNodeFigures(disk, this::views);
        this.memory = new MemoryLimit(setup.members(), peerClients, this::groups, disk::room);
        var groupDependencies = new LocalGroup.Dependencies(
                setup.members(),
                setup.tuning(),
                setup.groups().requestTimeout(),
                peerClients,
                codec,
                setup.responders(),
                gates,
                memory,
                disk,
                clusterMembership::membershipChanges);
        this.groups = new LocalGroups(setup, data, sharedStorage, budget, groupDependencies, this::noteChange);
        this.verifier = new ReplicaVerifier(setup, data, groups, peerClients, clusterMembership);
        var self = new PeerRequestDispatcher.Self(
                setup.cluster().name(),
                dataGroups,
                () -> identity,
                () -> resigned || sharedStorage.hasStalled(),
                clusterMembership.nodeRegistry(),
                clusterMembership::led,
                memory::own,
                clusterMembership.features()::reported,
                figures,
                new SnapshotCopies(data.backupDirectory(), groups::machine),
                clusterMembership.acknowledgedPositions(),
                clusterMembership.leaderLossDetector(),
                verifier);
        this.outdatedDisk = new OutdatedDisk(data, groups, setup, peerClients, sharedStorage);
        this.messenger = new PeerMessenger(setup.members(), peerClients, threads);
        var requestRouter = new PeerRequestDispatcher(self, groups::named, setup.members(), codec, messenger);
        var service = new PeerService(messages, requestRouter::answer, threads, () -> identity.clusterMark());
        this.engineStart = new RatisServerStarter(setup, data.raft(), budget, sharedStorage, groups, service);
        this.stateChangeLogs = LocalGroups.names(dataGroups).stream()
                .map(name -> new StateChangeLog(name, () -> view(name)))
                .toList();
        this.leaderCalls = new LeaderCalls(peerClients);
        var hints = clusterMembership.leaderHints();
        this.ports = RoutedDataGroups.of(setup, groups, hints, leaderCalls, codec, verifier::divergences);
        this.backup = new SnapshotBackup(
                setup.cluster().name(), this::clusterId, groups, ports, hints, peerClients, requestRouter::answer);
        this.groupTicker = new GroupTicker(groups::all);
        this.dataGroupMemberships = new DataGroupMemberships(threads, clusterMembership::placed);
    }

    /** Recovers the state on disk and starts the Raft server. Joining the cluster continues in the background. */
    void start() {
        var known = identity;
        boolean isIn = !known.removed() && !known.clusterId().isEmpty();
        var reason = isIn ? ClusterBootstrap.refusal(setup.groups().dataGroups(), known.dataGroups()) : null;
        if (reason != null) {
            throw new ConfigurationRefusedException(reason);
        }
        var prepared = isIn ? groups.prepare(known) : List.<Prepared>of();
        if (isIn && outdatedDisk.wasSetAside(known, prepared)) {
            identity = restore.identity(known.node());
            start();
            return;
        }
        threads.execute(
                () -> outdatedDisk.watch(() -> isSpare() || views().stream().allMatch(RaftGroupView::ready)));
        groupTicker.start();
        disk.start(groups::all, clusterMembership::isAlive);
        if (known.removed()) {
            clusterMembership.logRemoved(known);
            return;
        }
        ratisServer = engineStart.start(isIn ? known.peer() : known.node(), prepared);
        if (!isIn) {
            threads.execute(this::join);
            return;
        }
        LOG.info(
                "recovered node={} peer={} cluster={} groups={} data={}",
                known.node(),
                known.peer(),
                known.clusterId(),
                prepared.stream().filter(LocalGroups.Prepared::isOnDisk).count(),
                setup.node().dataDir());
        enter(prepared);
    }

    private RatisServer runningEngine() {
        var running = ratisServer;
        if (running == null) {
            throw new IllegalStateException("the Raft server has not been started");
        }
        return running;
    }

    private void join() {
        switch (clusterBootstrap.decide(identity, () -> leaving)) {
            case ClusterBootstrap.Verdict.Found found -> found(found.identity());
            case ClusterBootstrap.Verdict.Rejoin rejoin -> rejoin(rejoin.identity());
            case ClusterBootstrap.Verdict.Refuse refuse -> refusal = refuse.reason();
            case ClusterBootstrap.Verdict.Wait _ -> LOG.debug("the node is stopping before it has joined the cluster");
        }
    }

    private void found(Identity founder) {
        refusal = restore.install(founder);
        if (refusal != null) {
            return;
        }
        settle(founder);
        LOG.info(
                "founding node={} cluster={} founders={} data-groups={}",
                founder.node(),
                founder.clusterId(),
                founder.founders().keySet(),
                founder.dataGroups());
        enter(restore.isFor(founder) ? restartEngine(founder) : groups.prepare(founder));
    }

    private void rejoin(Identity newcomer) {
        settle(newcomer);
        LOG.warn("this disk is empty: node={} joining as peer={}", newcomer.node(), newcomer.peer());
        enter(restartEngine(newcomer));
    }

    /** Restarts the Raft server, to load restored groups from disk or to use a new peer id. */
    private List<Prepared> restartEngine(Identity self) {
        var before = runningEngine();
        ratisServer = null; // otherwise closing it would look like a failure
        before.close();
        var prepared = groups.prepare(self);
        ratisServer = engineStart.start(self.peer(), prepared);
        return prepared;
    }

    private void settle(Identity settled) {
        data.store(settled);
        identity = settled;
    }

    private void enter(List<Prepared> prepared) {
        var running = runningEngine();
        var coordination = prepared.getFirst();
        var context = new DataGroupMembership.Dependencies(
                groups,
                setup.members(),
                clusterMembership.nodeRegistry(),
                clusterBootstrap,
                () -> leaving || identity.removed(),
                coordination.group()::isMember);
        var join = new CoordinationGroupJoin(
                coordination.group(), identity, setup.members(), clusterBootstrap, context.leaving());
        coordinationGroupJoin = join;
        threads.execute(() -> join.enter(running, coordination.isOnDisk()));
        dataGroupMemberships.begin(prepared.subList(1, prepared.size()), identity, context, running);
    }

    /**
     * Called when the cluster has removed this node: it stops taking part in all groups, and reports its removal to
     * callers.
     */
    private synchronized void onRemoved() {
        if (identity.removed()) {
            return;
        }
        settle(identity.asRemoved());
        resigned = true;
        clusterMembership.logRemoved(identity);
        leaderCalls.close();
        threads.execute(this::linger);
    }

    /** Keeps the Raft server running for a while: other nodes may still invalidate this node's cached copies. */
    private void linger() {
        try {
            Thread.sleep(LINGER);
            var running = ratisServer;
            ratisServer = null;
            if (running != null) {
                running.close(CLOSE_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void noteChange() {
        threads.execute(() -> stateChangeLogs.forEach(StateChangeLog::tick));
    }

    /** The state change log of each group, the coordination group first. */
    List<StateChangeLog> stateChangeLogs() {
        return stateChangeLogs;
    }

    GroupGates gates() {
        return gates;
    }

    MemoryLimit memory() {
        return memory;
    }

    LocalNodeFigures figures() {
        return figures;
    }

    SnapshotBackup backup() {
        return backup;
    }

    ReplicaVerifier verifier() {
        return verifier;
    }

    PeerSurvey survey() {
        return new PeerSurvey(self().node(), figures, peerClients);
    }

    PeerMessenger messenger() {
        return messenger;
    }

    RoutedDataGroups ports() {
        return ports;
    }

    ClusterNode self() {
        return setup.members().self();
    }

    String clusterId() {
        return identity.clusterId();
    }

    /** This node's replicas, one for each group; empty until the node knows its cluster. */
    List<LocalGroup> groups() {
        return groups.all();
    }

    /** The coordination group; null until it is open here, and after this node was removed. */
    @Nullable
    LocalGroup group() {
        var coordination = groups.named(LocalGroups.COORDINATION);
        return coordination == null || identity.removed() || !coordination.isOpen() ? null : coordination;
    }

    /** The leader of the coordination group; if this node has no replica of it, according to other nodes. */
    @Nullable
    ClusterNode leader() {
        var group = group();
        return group == null || isSpare() ? clusterMembership.hintedLeader() : group.leader();
    }

    boolean isSpare() {
        var join = coordinationGroupJoin;
        return join != null && join.isSpare() && !identity.removed();
    }

    ClusterMembership clusterMembership() {
        return clusterMembership;
    }

    @Nullable
    RatisServer ratisServer() {
        return ratisServer;
    }

    /** Why this node cannot join the cluster that it found; null if it can. */
    @Nullable
    String refusal() {
        return refusal;
    }

    String waitsFor() {
        return clusterBootstrap.waitsFor();
    }

    SharedStorage sharedStorage() {
        return sharedStorage;
    }

    DiskLimit disk() {
        return disk;
    }

    boolean isLeaving() {
        return leaving;
    }

    RaftGroupView coordination() {
        return view(LocalGroups.COORDINATION);
    }

    /** The status of all groups as seen by this node, the coordination group first. */
    List<RaftGroupView> views() {
        return LocalGroups.names(setup.groups().dataGroups()).stream()
                .map(this::view)
                .toList();
    }

    private RaftGroupView view(String name) {
        var group = groups.named(name);
        return group == null || identity.removed()
                ? RaftGroupStatuses.starting(name)
                : dataGroupMemberships.show(RaftGroupStatuses.of(group, setup.members()));
    }

    /** Makes this node decline leadership transfers from now on. */
    void resign() {
        resigned = true;
    }

    /** Wakes all waiting requests and closes the event feeds; from now on no request waits on this node. */
    void leave() {
        resigned = true;
        leaving = true;
        for (var group : groups.all()) {
            group.state().topicWaiters().wakeAll();
            group.state().feed().close();
        }
    }

    void stop() {
        leaving = true;
        groupTicker.close();
        groups.close();
        peerClients.close();
        var running = ratisServer;
        disk.close(() -> {
            if (running != null) {
                running.close(CLOSE_TIMEOUT);
            }
        });
        threads.shutdownNow();
    }
}
