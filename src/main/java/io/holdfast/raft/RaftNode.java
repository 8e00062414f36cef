package io.holdfast.raft;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.raft.backup.ClusterRestore;
import io.holdfast.raft.backup.SnapshotCopies;
import io.holdfast.raft.group.DiskLimit;
import io.holdfast.raft.group.ElectionTuner;
import io.holdfast.raft.group.GroupGates;
import io.holdfast.raft.group.GroupTicker;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.MemoryLimit;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.RaftGroupStatuses;
import io.holdfast.raft.health.NodeHealth;
import io.holdfast.raft.membership.ClusterBootstrap;
import io.holdfast.raft.membership.ClusterMembership;
import io.holdfast.raft.membership.MembershipMaintenance;
import io.holdfast.raft.membership.MetadataSource;
import io.holdfast.raft.membership.OutdatedDisk;
import io.holdfast.raft.peer.LeaderCalls;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerMessenger;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.PeerSurvey;
import io.holdfast.raft.peer.PeerVerdicts;
import io.holdfast.raft.ratis.RatisServer;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.storage.SnapshotTrigger;
import io.holdfast.raft.verify.ReplicaVerifier;
import io.holdfast.store.Identity;
import io.holdfast.wire.Codec;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Assembles this node's Raft server, its groups and the components around them. See docs/internals/architecture.md. */
final class RaftNode {

    private final NodeSetup setup;
    private final SharedStorage sharedStorage;
    private final DiskLimit disk;
    private final PeerClients peerClients;
    private final ClusterBootstrap clusterBootstrap;
    private final LocalGroups groups;
    private final OutdatedDisk outdatedDisk;
    private final List<StateChangeLog> stateChangeLogs;
    private final LeaderCalls leaderCalls;
    private final RoutedDataGroups ports;
    private final ClusterMembership clusterMembership;
    private final GroupTicker groupTicker;
    private final NodeParticipation participation;
    private final GroupGates gates = new GroupGates();
    private final NodeHealth health;
    private final PeerMessenger messenger;
    private final MemoryLimit memory;
    private final LocalNodeFigures figures;
    private final SnapshotBackup backup;
    private final ReplicaVerifier verifier;
    private final Heartbeats heartbeats;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private volatile boolean resigned;

    /**
     * @param tolerance how much obsolete data may stay on disk before a snapshot frees it; null for a default based on
     *     the volume size
     */
    RaftNode(NodeSetup setup, SnapshotTrigger.@Nullable Tolerance tolerance) {
        this.setup = setup;
        var root = Objects.requireNonNull(setup.node().dataDir());
        var runtime = setup.runtime();
        var data = new DataDirectory(root, runtime.clock());
        var restore = new ClusterRestore(setup, data);
        var identity = restore.identity(setup.node().id());
        long volumeBytes = root.toFile().getTotalSpace();
        this.sharedStorage = new SharedStorage(
                root,
                runtime.heapBytes(),
                tolerance == null ? SnapshotTrigger.Tolerance.usual(volumeBytes) : tolerance);
        var codec = new Codec(
                setup.primitives(), () -> clusterMembership().features().agreed());
        var messages = new PeerMessages(codec);
        int dataGroups = setup.groups().dataGroups();
        var budget = LogBudget.of(setup.tuning(), volumeBytes, 1 + dataGroups);
        this.disk = new DiskLimit(root, setup.tuning(), budget, sharedStorage, this::memory, setup.scheduler());
        this.peerClients =
                new PeerClients(messages, setup.tls(), () -> identity().clusterMark(), setup.members()::addressOf);
        this.clusterBootstrap = new ClusterBootstrap(setup, peerClients);
        this.clusterMembership = new ClusterMembership(
                setup,
                codec,
                peerClients,
                clusterBootstrap,
                new MembershipMaintenance.Node(
                        this::identity, this::onRemoved, this::onRefused, this::declinesLeadership),
                this::groups);
        this.health = new NodeHealth(setup.members(), peerClients.roundTrips(), clusterMembership, this::ratisServer);
        this.figures = new LocalNodeFigures(disk, this::views);
        this.memory = new MemoryLimit(setup.members(), this::groups, disk::room, runtime.heapBytes());
        var verdicts = new PeerVerdicts();
        var groupDependencies = new LocalGroup.Dependencies(
                setup.members(),
                setup.tuning(),
                setup.groups().requestTimeout(),
                peerClients,
                verdicts,
                clusterMembership.links(),
                codec,
                setup.responders(),
                gates,
                memory,
                disk,
                clusterMembership::membershipChanges,
                runtime.heapBytes());
        this.groups = new LocalGroups(setup, data, sharedStorage, budget, groupDependencies, this::noteChange);
        this.verifier = new ReplicaVerifier(setup, data, groups, peerClients, verdicts, clusterMembership);
        this.heartbeats = new Heartbeats(peerClients, clusterMembership, memory, verifier);
        var self = new PeerRequestDispatcher.Self(
                setup.cluster().name(),
                dataGroups,
                this::identity,
                this::withholdsConsent,
                clusterMembership.nodeRegistry(),
                clusterMembership.registrar(),
                clusterMembership.founderGuard(),
                clusterMembership.greetings(),
                heartbeats,
                clusterMembership::pong,
                memory::own,
                clusterMembership.features()::reported,
                figures,
                clusterMembership.load()::own,
                new SnapshotCopies(data.backupDirectory(), groups::machine),
                new MetadataSource(setup.primitives(), codec),
                clusterMembership.acknowledgedPositions(),
                clusterMembership.leaderLossDetector(),
                verifier);
        this.outdatedDisk = new OutdatedDisk(data, groups, setup, peerClients, sharedStorage);
        this.messenger = new PeerMessenger(setup.members(), peerClients, threads);
        var requestRouter = new PeerRequestDispatcher(self, groups::named, setup.members(), codec, messenger);
        var service = new PeerService(
                messages, requestRouter::answer, threads, () -> identity().clusterMark());
        var engineStart = new RatisServerStarter(setup, data.raft(), budget, sharedStorage, groups, service);
        this.stateChangeLogs = LocalGroups.names(dataGroups).stream()
                .map(name -> new StateChangeLog(name, () -> view(name)))
                .toList();
        this.leaderCalls = new LeaderCalls(peerClients);
        var hints = clusterMembership.leaderHints();
        this.ports = RoutedDataGroups.of(
                setup, groups, hints, clusterMembership.links(), leaderCalls, codec, verifier::divergences);
        this.backup = new SnapshotBackup(
                setup, this::clusterId, groups, ports, this::leader, peerClients, requestRouter::answer);
        this.groupTicker = new GroupTicker(groups::all, setup.scheduler());
        this.participation = new NodeParticipation(
                setup,
                identity,
                new NodeParticipation.Disk(data, restore, outdatedDisk, verifier.rebuild(), sharedStorage),
                groups,
                clusterBootstrap,
                clusterMembership,
                engineStart,
                threads);
    }

    /** Recovers the state on disk and starts the Raft server. Joining the cluster continues in the background. */
    void start() {
        var prepared = participation.recover();
        threads.execute(
                () -> outdatedDisk.watch(() -> isSpare() || views().stream().allMatch(RaftGroupView::ready)));
        groupTicker.start();
        disk.start(groups::all, clusterMembership::isAlive);
        participation.start(prepared);
    }

    Identity identity() {
        return participation.identity();
    }

    private void onRemoved() {
        if (participation.markRemoved()) {
            resigned = true;
            leaderCalls.close();
        }
    }

    private void onRefused(String reason) {
        participation.refuse(reason);
    }

    private boolean withholdsConsent() {
        return resigned || health.withholdsConsent();
    }

    private boolean declinesLeadership() {
        return resigned || health.declinesLeadership();
    }

    private void noteChange() {
        threads.execute(() -> stateChangeLogs.forEach(StateChangeLog::tick));
    }

    /** The state change log of each group, the coordination group first. */
    List<StateChangeLog> stateChangeLogs() {
        return stateChangeLogs;
    }

    ElectionTuner electionTuner() {
        return groups.electionTuner();
    }

    PeriodicScheduler scheduler() {
        return setup.scheduler();
    }

    Heartbeats heartbeats() {
        return heartbeats;
    }

    NodeHealth health() {
        return health;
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
        return identity().clusterId();
    }

    /** This node's replicas, one for each group; empty until the node knows its cluster. */
    List<LocalGroup> groups() {
        return groups.all();
    }

    /** The coordination group; null until it is open here, and after this node was removed. */
    @Nullable
    LocalGroup group() {
        var coordination = groups.named(LocalGroups.COORDINATION);
        return coordination == null || identity().removed() || !coordination.isOpen() ? null : coordination;
    }

    /** The leader of the coordination group; if this node has no replica of it, according to other nodes. */
    @Nullable
    ClusterNode leader() {
        var copy = clusterMembership.metadataCopy();
        if (copy.isInUse()) {
            return copy.leader();
        }
        var group = group();
        // A replica that accepts no entries does not hear from the leader.
        return group == null || isSpare() || !group.state().trust().permits(Duty.VOTE)
                ? clusterMembership.hintedLeader()
                : group.leader();
    }

    NodeState state() {
        return participation.state();
    }

    boolean isSpare() {
        return participation.state() instanceof NodeState.Spare;
    }

    ClusterMembership clusterMembership() {
        return clusterMembership;
    }

    @Nullable
    RatisServer ratisServer() {
        return participation.ratisServer();
    }

    /** Why this node must exit; null unless it is {@linkplain NodeState.Refused refused}. */
    @Nullable
    String refusal() {
        return participation.refusal();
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
        return participation.isLeaving();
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

    /** Whether Ratis has closed a replica that this node should have. */
    boolean hasClosedGroup() {
        return groups.all().stream().anyMatch(group -> {
            var here = group.division();
            return here != null
                    && !here.getInfo().isAlive()
                    && view(group.name()).role() == RaftRole.CLOSED;
        });
    }

    private RaftGroupView view(String name) {
        var group = groups.named(name);
        return group == null || identity().removed()
                ? RaftGroupView.starting(name)
                : participation.show(RaftGroupStatuses.of(group, setup.members()));
    }

    /** Makes this node decline leadership transfers from now on. */
    void resign() {
        resigned = true;
    }

    /** Wakes all waiting requests and closes the event feeds; from now on no request waits on this node. */
    void leave() {
        resigned = true;
        participation.leave();
        for (var group : groups.all()) {
            group.state().topicWaiters().wakeAll();
            group.state().feed().close();
        }
    }

    void stop() {
        participation.leave();
        groupTicker.close();
        groups.close();
        peerClients.close();
        disk.close(participation::close);
        groups.closeFiles();
        threads.shutdownNow();
    }
}
