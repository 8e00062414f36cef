package io.holdfast.raft;

import io.holdfast.cluster.RaftGroupView;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.StartupDecision.Step;
import io.holdfast.raft.backup.ClusterRestore;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.membership.BootstrapDecision.Verdict;
import io.holdfast.raft.membership.ClusterBootstrap;
import io.holdfast.raft.membership.ClusterMembership;
import io.holdfast.raft.membership.CoordinationGroupJoin;
import io.holdfast.raft.membership.DataGroupMembership;
import io.holdfast.raft.membership.DataGroupMemberships;
import io.holdfast.raft.membership.OutdatedDisk;
import io.holdfast.raft.ratis.RatisServer;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.transport.PeerPort;
import io.holdfast.raft.verify.RebuildDecision;
import io.holdfast.store.Identity;
import io.holdfast.store.Quarantine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this node into its cluster and out of it: carries out the {@link StartupDecision}, makes the transitions of the
 * {@link NodeState}, and owns the node's identity and Raft server.
 */
final class NodeParticipation {

    static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LINGER = Duration.ofSeconds(10);
    private static final Duration EVIDENCE_INTERVAL = Duration.ofMillis(500);
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

    /** The data directory, and the components that may replace its contents at startup. */
    record Disk(
            DataDirectory data,
            ClusterRestore restore,
            OutdatedDisk outdated,
            RebuildDecision rebuild,
            SharedStorage storage) {}

    private final NodeSetup setup;
    private final DataDirectory data;
    private final ClusterRestore restore;
    private final OutdatedDisk outdatedDisk;
    private final RebuildDecision rebuild;
    private final SharedStorage storage;
    private final LocalGroups groups;
    private final ClusterBootstrap clusterBootstrap;
    private final ClusterMembership clusterMembership;
    private final RatisServerStarter engineStart;
    private final Executor threads;
    private final DataGroupMemberships dataGroupMemberships;
    private final DiskInspection inspection;
    private final AtomicReference<NodeState> state = new AtomicReference<>(new NodeState.Starting());
    private volatile Identity identity;
    private volatile @Nullable RatisServer ratisServer;

    /** Whether the process is shutting down, which it may do in any state. */
    private volatile boolean leaving;

    /** Answers other nodes while the disk is outdated, because they may wait for a response before they vote. */
    private volatile @Nullable PeerPort interimPort;

    NodeParticipation(
            NodeSetup setup,
            Identity identity,
            Disk disk,
            LocalGroups groups,
            ClusterBootstrap clusterBootstrap,
            ClusterMembership clusterMembership,
            RatisServerStarter engineStart,
            Executor threads) {
        this.setup = setup;
        this.identity = identity;
        this.data = disk.data();
        this.restore = disk.restore();
        this.outdatedDisk = disk.outdated();
        this.rebuild = disk.rebuild();
        this.storage = disk.storage();
        this.groups = groups;
        this.clusterBootstrap = clusterBootstrap;
        this.clusterMembership = clusterMembership;
        this.engineStart = engineStart;
        this.threads = threads;
        this.dataGroupMemberships = new DataGroupMemberships(threads, clusterMembership::placed);
        this.inspection = new DiskInspection(setup, disk, groups, clusterMembership, this::refusal);
    }

    /**
     * Decides what to do with the data directory, and prepares its groups.
     *
     * @return no groups unless they are to be opened
     */
    List<Prepared> recover() {
        var outcome = inspection.run(identity);
        moveTo(carryOut(outcome.step(), outcome.prepared()));
        return outcome.step() instanceof Step.Recover ? outcome.prepared() : List.of();
    }

    /** Returns the state that the step leads to. */
    private NodeState carryOut(Step step, List<Prepared> prepared) {
        return switch (step) {
            case Step.Inspect _ -> throw new IllegalStateException("the findings have not decided the start");
            case Step.Refuse(var reason) -> throw new ConfigurationRefusedException(reason);
            case Step.StayRemoved _ -> new NodeState.Removed();
            case Step.Bootstrap _ -> new NodeState.Empty();
            case Step.Discard(var cause) -> {
                quarantine(cause);
                yield new NodeState.Empty();
            }
            case Step.AwaitMajority(var missingEntries) -> {
                outdatedDisk.abandon();
                outdatedDisk.record(missingEntries);
                groups.forget();
                yield new NodeState.Outdated(prepared.stream()
                        .filter(one -> one.isOnDisk() || LocalGroups.isCoordination(one.group()))
                        .map(one -> one.group().name())
                        .toList());
            }
            case Step.Recover _ -> {
                outdatedDisk.accept();
                yield new NodeState.Joining();
            }
        };
    }

    /** Makes the transition if the table has it. A late answer thus cannot undo a removal or a refusal. */
    private void moveTo(NodeState next) {
        var before = state.getAndUpdate(current -> current.mayBecome(next) ? next : current);
        if (before.mayBecome(next)) {
            LOG.debug("node={} state={} was={}", identity.node(), next, before);
        }
    }

    /** Sets all data aside, so that the node joins as if its disk were empty. A majority must have the data. */
    private void quarantine(String cause) {
        groups.forget();
        var kept = data.quarantine().moveAll(setup.runtime().clock().instant(), cause);
        identity = data.identity(identity.node(), null);
        LOG.warn("the data of this node was moved to {}; it joins with an empty disk", kept);
    }

    private void replaceOutdatedDisk(List<String> outdatedGroups) {
        try {
            while (!leaving && !outdatedDisk.isDispensable(outdatedGroups)) {
                Thread.sleep(EVIDENCE_INTERVAL);
                clusterBootstrap.learnMembers(identity);
            }
            synchronized (this) {
                if (!leaving) {
                    closeInterimPort();
                    quarantine(Quarantine.OUTDATED);
                    moveTo(new NodeState.Empty());
                    start(List.of());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (UncheckedIOException e) {
            storage.failed(e);
        } catch (RuntimeException e) {
            refuse("the outdated data cannot be replaced (" + e + "); fix the cause and restart this node");
        }
    }

    private synchronized void closeInterimPort() {
        try (var _ = interimPort) {
            interimPort = null;
        } catch (IOException e) {
            LOG.warn("cannot close the peer port: {}", e.toString());
        }
    }

    /** Starts the Raft server with the recovered groups. Joining the cluster continues in the background. */
    void start(List<Prepared> prepared) {
        switch (state()) {
            case NodeState.Removed _ -> clusterMembership.logRemoved(identity);
            case NodeState.Outdated(var outdatedGroups) -> {
                interimPort = engineStart.openPortOnly();
                threads.execute(() -> replaceOutdatedDisk(outdatedGroups));
            }
            case NodeState.Empty _ -> {
                ratisServer = engineStart.start(identity.node(), List.of());
                threads.execute(this::bootstrap);
            }
            case NodeState.Joining _ -> reopen(prepared);
            case NodeState.Refused(var reason) -> throw new ConfigurationRefusedException(reason);
            case NodeState.Starting _, NodeState.Spare _, NodeState.Member _ ->
                throw new IllegalStateException("a node cannot start as " + state());
        }
    }

    private void reopen(List<Prepared> prepared) {
        var known = identity;
        ratisServer = engineStart.start(known.peer(), prepared);
        var voters = prepared.getFirst().members();
        if (voters.size() == 1) {
            // Two sole voters that start together find each other only now that their ports are open.
            clusterMembership.greetings().greetAtStart(known, voters);
        }
        if (state() instanceof NodeState.Refused(var reason)) {
            throw new ConfigurationRefusedException(reason);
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

    private void bootstrap() {
        boolean wasMember = !data.quarantine().entries().isEmpty();
        switch (clusterBootstrap.decide(identity, wasMember, () -> leaving)) {
            case Verdict.Found(var founder, var knownNodes) -> {
                setup.members().learn(knownNodes);
                found(founder);
            }
            case Verdict.Rejoin(var newcomer, var knownNodes) -> {
                setup.members().learn(knownNodes);
                rejoin(newcomer, knownNodes);
            }
            case Verdict.Refuse(var reason) -> refuse(reason);
            case Verdict.Wait _ -> LOG.debug("the node is stopping before it has joined the cluster");
        }
    }

    private void found(Identity founder) {
        engineStart.measureLinks(founder);
        var failure = restore.install(founder);
        if (failure != null) {
            refuse(failure);
            return;
        }
        clusterMembership.conflicts().restoredFrom(restore.origin(founder));
        settle(founder);
        LOG.info(
                "founding node={} cluster={} founders={} data-groups={}",
                founder.node(),
                founder.clusterId(),
                founder.founders().keySet(),
                founder.dataGroups());
        enterUnlessLeaving(() -> restore.isFor(founder) ? restartEngine(founder) : groups.prepare(founder));
    }

    private void rejoin(Identity newcomer, List<NodeRecord> knownNodes) {
        // An edge node cannot replace a voter of its name, and instead waits for the removal of that voter.
        knownNodes.stream()
                .filter(row -> row.node().equals(newcomer.node()) && !row.isLeaving())
                .filter(_ -> setup.node().role() != NodeRole.EDGE)
                .forEach(row -> clusterMembership.greetings().succeed(row.peer()));
        // Joining would remove the older peer of this name, so that must not be running.
        clusterMembership.greetings().greetAtStart(newcomer, List.of());
        if (state() instanceof NodeState.Refused) {
            data.discardIdentity();
            return;
        }
        engineStart.measureLinks(newcomer);
        settle(newcomer);
        LOG.warn("this disk is empty: node={} joining as peer={}", newcomer.node(), newcomer.peer());
        enterUnlessLeaving(() -> restartEngine(newcomer));
    }

    /** Excludes {@link #leave}, because a shutdown would not close a server that is still starting. */
    private synchronized void enterUnlessLeaving(Supplier<List<Prepared>> preparation) {
        if (!leaving) {
            moveTo(new NodeState.Joining());
            enter(preparation.get());
        }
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
        var role = setup.node().role();
        if (role != NodeRole.AUTO) {
            moveTo(new NodeState.Member());
        }
        if (role != NodeRole.AUTO && !identity.peer().equals(identity.node())) {
            clusterMembership.metadataCopy().start(threads, coordination.group()::isMember);
        }
        if (role == NodeRole.EDGE) {
            threads.execute(clusterMembership.registration()::beforeJoining);
            return;
        }
        var context = new DataGroupMembership.Dependencies(
                groups,
                setup.members(),
                clusterMembership.nodeRegistry(),
                clusterMembership.admissions(),
                () -> leaving || identity.removed(),
                clusterMembership::mayHoldData,
                clusterMembership::isCoordinated,
                rebuild::approvesReplica);
        var join = new CoordinationGroupJoin(
                coordination.group(),
                identity,
                setup.members(),
                clusterMembership.admissions(),
                context.leaving(),
                clusterMembership::hasNoVacancy,
                hasVacancy -> moveTo(hasVacancy ? new NodeState.Joining() : new NodeState.Spare()));
        threads.execute(() -> {
            clusterMembership.registration().beforeJoining();
            join.enter(running, coordination.isOnDisk());
            if (!leaving) {
                moveTo(new NodeState.Member());
            }
        });
        dataGroupMemberships.begin(prepared.subList(1, prepared.size()), identity, context, running);
    }

    /**
     * Called when the cluster has removed this node: it stops taking part in all groups, and reports its removal to
     * callers.
     *
     * @return false if the removal was already known
     */
    synchronized boolean markRemoved() {
        if (identity.removed()) {
            return false;
        }
        settle(identity.asRemoved());
        moveTo(new NodeState.Removed());
        clusterMembership.logRemoved(identity);
        threads.execute(this::linger);
        return true;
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

    Identity identity() {
        return identity;
    }

    @Nullable
    RatisServer ratisServer() {
        return ratisServer;
    }

    NodeState state() {
        return Objects.requireNonNull(state.get());
    }

    /** Makes the process exit. Never blocks. */
    void refuse(String reason) {
        moveTo(new NodeState.Refused(reason));
    }

    @Nullable
    String refusal() {
        return state() instanceof NodeState.Refused(var reason) ? reason : null;
    }

    /** See {@link DataGroupMemberships#show}. */
    RaftGroupView show(RaftGroupView seen) {
        return dataGroupMemberships.show(seen);
    }

    boolean isLeaving() {
        return leaving;
    }

    /** Stops joining groups, because the node is shutting down. */
    synchronized void leave() {
        leaving = true;
    }

    void close() {
        closeInterimPort();
        var running = ratisServer;
        if (running != null) {
            running.close(CLOSE_TIMEOUT);
        }
    }
}
