package io.holdfast.raft;

import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.disk.Identity;
import io.holdfast.raft.backup.ClusterRestore;
import io.holdfast.raft.backup.SnapshotCopies;
import io.holdfast.raft.group.DiskLimit;
import io.holdfast.raft.group.GroupGates;
import io.holdfast.raft.group.GroupTicker;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.MemoryLimit;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.PeerNetwork;
import io.holdfast.raft.health.HandoverPolicy;
import io.holdfast.raft.health.NodeHealth;
import io.holdfast.raft.membership.ClusterBootstrap;
import io.holdfast.raft.membership.ClusterMembership;
import io.holdfast.raft.membership.MembershipMaintenance;
import io.holdfast.raft.membership.MetadataSource;
import io.holdfast.raft.membership.OutdatedDisk;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.raft.peer.PeerSurvey;
import io.holdfast.raft.peer.PeerVerdicts;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.DiskSpace;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.storage.SnapshotTrigger;
import io.holdfast.raft.verify.ReplicaVerifier;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a node in stages: storage, peers, membership, replicas, services and participation. A stage uses only
 * earlier ones, and passes each component the components that it calls. See docs/internals/architecture.md.
 */
final class RaftNode {

    /**
     * What the process contributes to a node, besides its {@link NodeSetup}.
     *
     * @param version empty if it is unknown
     * @param stateBytesMax the bytes of the heap that the state may use
     * @param space null to measure the volume of the data directory
     * @param tolerance how much obsolete data may stay on disk before a snapshot frees it; null for a default based on
     *     the volume size
     */
    record Options(
            String version,
            NodeFigures.Settings settings,
            LongSupplier stateBytesMax,
            @Nullable DiskSpace space,
            SnapshotTrigger.@Nullable Tolerance tolerance) {}

    /** The data directory and its volume, and the identity that was found or created there. */
    record Storage(
            Identity identity,
            DataDirectory data,
            ClusterRestore restore,
            SharedStorage shared,
            LogBudget budget,
            DiskSpace space) {

        static Storage of(NodeSetup setup, Options options) {
            var root = Objects.requireNonNull(setup.node().dataDir());
            var data = new DataDirectory(root, setup.runtime().clock());
            var restore = new ClusterRestore(setup, data);
            // Creates the directory, which must exist before its volume is measured.
            var identity = restore.identity(setup.node().id());
            long volumeBytes = root.toFile().getTotalSpace();
            var tolerance =
                    Objects.requireNonNullElse(options.tolerance(), SnapshotTrigger.Tolerance.usual(volumeBytes));
            var volume = DiskSpace.of(setup.tuning(), volumeBytes, () -> DiskSpace.usableBytes(root));
            return new Storage(
                    identity,
                    data,
                    restore,
                    new SharedStorage(root, setup.runtime().heapBytes(), tolerance),
                    LogBudget.of(setup.tuning(), volumeBytes, 1 + setup.groups().dataGroups()),
                    Objects.requireNonNullElse(options.space(), volume));
        }
    }

    /** The replicas of the groups, and what limits and checks them. */
    record Replicas(
            LocalGroups groups,
            GroupGates gates,
            MemoryLimit memory,
            DiskLimit disk,
            ReplicaVerifier verifier,
            OutdatedDisk outdatedDisk,
            GroupTicker ticker,
            List<StateChangeLog> stateChangeLogs) {

        static Replicas of(
                NodeSetup setup,
                Options options,
                LocalNode local,
                Storage storage,
                PeerNetwork peers,
                ClusterMembership membership,
                Executor threads) {
            var gates = new GroupGates();
            var memory =
                    new MemoryLimit(setup.members(), local::groups, storage.space()::room, options.stateBytesMax());
            var disk = new DiskLimit(
                    setup,
                    storage.space(),
                    storage.budget(),
                    storage.shared(),
                    memory,
                    local::groups,
                    membership.failureDetector()::isAlive);
            var verdicts = new PeerVerdicts();
            var views = membership.views();
            var logs = LocalGroups.names(setup.groups().dataGroups()).stream()
                    .map(name -> new StateChangeLog(name, () -> views.group(name)))
                    .toList();
            var dependencies = new LocalGroup.Dependencies(
                    setup.members(),
                    setup.tuning(),
                    setup.groups().requestTimeout(),
                    peers.clients(),
                    verdicts,
                    membership.links(),
                    peers.codec(),
                    setup.responders(),
                    gates,
                    memory,
                    disk,
                    membership.changes(),
                    setup.runtime());
            Runnable onChange = () -> threads.execute(() -> logs.forEach(StateChangeLog::tick));
            var groups = new LocalGroups(
                    setup, local, storage.data(), storage.shared(), storage.budget(), dependencies, onChange);
            var verifier = new ReplicaVerifier(
                    setup, storage.data(), groups, peers.clients(), verdicts, membership.leadershipTransfer());
            var outdatedDisk = new OutdatedDisk(
                    storage.data(), local, setup, peers.clients(), storage.shared(), membership.activityCounters());
            var ticker = new GroupTicker(local::groups, setup.scheduler());
            return new Replicas(groups, gates, memory, disk, verifier, outdatedDisk, ticker, logs);
        }
    }

    /** What takes the requests of this node and of others, and the verdict on how well the nodes serve. */
    record Services(
            NodeHealth health,
            RatisCoordinationGroup coordination,
            RoutedDataGroups dataGroups,
            Heartbeats heartbeats,
            PeerRequestDispatcher dispatcher,
            PeerSurvey survey,
            SnapshotBackup backup) {

        static Services of(
                NodeSetup setup,
                Options options,
                LocalNode local,
                HandoverPolicy handover,
                Storage storage,
                PeerNetwork peers,
                ClusterMembership membership,
                Replicas replicas) {
            var clients = peers.clients();
            var groups = replicas.groups();
            var verifier = replicas.verifier();
            var links = membership.links();
            var views = membership.views();
            var features = membership.features();
            var status = membership.coordination();
            var health = new NodeHealth(
                    setup.members(),
                    clients.roundTrips(),
                    local,
                    links,
                    membership.nodeRegistry(),
                    membership.successors(),
                    membership.leadershipTransfer(),
                    handover);
            var coordination = new RatisCoordinationGroup(
                    local, status, membership.metadataCopy(), links, health, views, replicas.stateChangeLogs());
            var dataGroups = RoutedDataGroups.of(
                    setup,
                    groups,
                    membership.leaderHints(),
                    links,
                    peers.leaderCalls(),
                    peers.codec(),
                    verifier::divergences);
            var figures = new LocalNodeFigures(
                    options.version(), options.settings(), replicas.disk(), views, membership.conflicts());
            var heartbeats = new Heartbeats(
                    local,
                    clients,
                    membership.failureDetector(),
                    membership.greetings(),
                    membership.acknowledgedPositions(),
                    replicas.memory(),
                    verifier);
            var dispatcher = new PeerRequestDispatcher(
                    setup,
                    local,
                    peers.codec(),
                    peers.messenger(),
                    handover,
                    membership.nodeRegistry(),
                    features,
                    membership.registrar(),
                    membership.founderGuard(),
                    membership.greetings(),
                    membership.acknowledgedPositions(),
                    membership.activityCounters(),
                    membership.leaderLossDetector(),
                    membership.load(),
                    heartbeats,
                    figures,
                    new SnapshotCopies(storage.data().backupDirectory(), groups::machine),
                    new MetadataSource(setup.primitives(), peers.codec()),
                    verifier);
            var survey = new PeerSurvey(setup.members().self().node(), figures, clients);
            var backup = new SnapshotBackup(
                    setup,
                    () -> local.identity().clusterId(),
                    groups,
                    dataGroups,
                    status::leader,
                    clients,
                    dispatcher::answer);
            return new Services(health, coordination, dataGroups, heartbeats, dispatcher, survey, backup);
        }
    }

    final LocalNode local;
    final Storage storage;
    final PeerNetwork peers;
    final ClusterBootstrap bootstrap;
    final ClusterMembership membership;
    final Replicas replicas;
    final Services services;

    private final NodeSetup setup;
    private final HandoverPolicy handover;
    private final NodeParticipation participation;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    RaftNode(NodeSetup setup, Options options) {
        this.setup = setup;
        storage = Storage.of(setup, options);
        local = new LocalNode(storage.identity());
        handover = new HandoverPolicy(Files.exists(storage.data().raft()));
        peers = PeerNetwork.of(setup, local, threads);
        bootstrap = new ClusterBootstrap(setup, peers.clients());
        membership = ClusterMembership.of(setup, local, peers, handover::declinesLeadership, threads);
        replicas = Replicas.of(setup, options, local, storage, peers, membership, threads);
        services = Services.of(setup, options, local, handover, storage, peers, membership, replicas);

        var groups = replicas.groups();
        var rebuild = replicas.verifier().rebuild();
        var conflicts = membership.conflicts();
        var greetings = membership.greetings();
        var disk = new NodeParticipation.Disk(
                storage.data(), storage.restore(), replicas.outdatedDisk(), storage.shared());
        var inspection = new DiskInspection(setup, local, disk, groups, conflicts, greetings, rebuild);
        var join = new GroupJoin(
                setup,
                local,
                groups,
                membership.nodeRegistry(),
                membership.metadataCopy(),
                membership.coordination(),
                membership.registration(),
                membership.admissions(),
                membership.dataGroupMemberships(),
                rebuild,
                threads);
        var service = new PeerService(
                peers.messages(),
                services.dispatcher()::answer,
                threads,
                () -> local.identity().clusterMark());
        var engineStart = new RatisServerStarter(
                setup, storage.data().raft(), storage.budget(), storage.shared(), groups, service);
        participation = new NodeParticipation(
                setup,
                local,
                disk,
                groups,
                bootstrap,
                conflicts,
                greetings,
                membership.features(),
                inspection,
                join,
                engineStart,
                threads);
    }

    /** Creates the lifecycle that runs this node; called once. */
    NodeLifecycle lifecycle() {
        var maintenance = new MembershipMaintenance(
                local,
                setup.members(),
                peers.clients(),
                bootstrap,
                membership.nodeRegistry(),
                membership.metadataCopy(),
                membership.greetings(),
                this::onRemoved);
        var health = services.health();
        var verifier = replicas.verifier();
        var watchdogs = new GroupWatchdogs();
        var work = new LinkedHashMap<PeriodicWork, Runnable>();
        work.put(PeriodicWork.REGISTRY, membership.refresh());
        work.put(PeriodicWork.STATE_CHANGES, () -> replicas.stateChangeLogs().forEach(StateChangeLog::tick));
        work.put(
                PeriodicWork.HEALTH,
                whileServing(now -> health.check(membership.coordination().leader(), now)));
        work.put(PeriodicWork.PROBES, whileServing(health::probe));
        work.put(PeriodicWork.VERIFICATION, whileServing(_ -> verifier.tick()));
        work.put(PeriodicWork.REBUILD, whileServing(_ -> {
            verifier.checkRebuild();
            replicas.outdatedDisk().discardAcceptance();
        }));
        work.put(
                PeriodicWork.REPLICATION,
                whileServing(now -> watchdogs.tick(local.groups(), membership.failureDetector()::isAlive, now)));
        work.put(PeriodicWork.MEMORY, whileServing(_ -> replicas.memory().tick()));
        membership.periodicWork().forEach((kind, round) -> work.put(kind, whileServing(round)));
        work.put(PeriodicWork.REGISTRATION, whileServing(now -> register(maintenance, now)));
        work.put(PeriodicWork.HEARTBEATS, whileServing(services.heartbeats()::tick));
        var exitCheck = new ExitCheck(
                local,
                storage.shared(),
                health,
                verifier.rebuild(),
                replicas.outdatedDisk(),
                maintenance,
                membership.views(),
                setup.runtime().exit());
        return new NodeLifecycle(this::start, this::stop, setup.scheduler(), exitCheck::hasEnded, work);
    }

    /** @param round receives a monotonic time in milliseconds, and runs only while the node has a Raft server */
    private Runnable whileServing(LongConsumer round) {
        return () -> {
            if (local.server() != null) {
                round.accept(System.nanoTime() / 1_000_000);
            }
        };
    }

    private void register(MembershipMaintenance maintenance, long nowMillis) {
        var coordination = local.group(LocalGroups.COORDINATION);
        if (coordination != null) {
            maintenance.tick(coordination, nowMillis);
            if (!membership.features().isBelowRelease()) {
                membership.registration().tick(coordination);
            }
        }
    }

    private void onRemoved() {
        if (participation.markRemoved()) {
            handover.resign();
            peers.leaderCalls().close();
        }
    }

    NodeLifecycle.Handover handover() {
        return new NodeLifecycle.Handover(local, handover, membership.leadershipTransfer(), participation);
    }

    /** Recovers the state on disk and starts the Raft server. Joining the cluster continues in the background. */
    private void start() {
        var prepared = participation.recover();
        BooleanSupplier isReady =
                () -> local.isSpare() || membership.views().groups().stream().allMatch(RaftGroupView::ready);
        threads.execute(() -> replicas.outdatedDisk().watch(isReady));
        replicas.ticker().start();
        replicas.disk().start();
        participation.start(prepared);
    }

    private void stop() {
        participation.leave();
        replicas.ticker().close();
        replicas.groups().close();
        peers.clients().close();
        replicas.disk().close(participation::close);
        replicas.groups().closeFiles();
        threads.shutdownNow();
    }
}
