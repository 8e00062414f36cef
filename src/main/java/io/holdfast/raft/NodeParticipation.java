package io.holdfast.raft;

import io.holdfast.disk.Identity;
import io.holdfast.disk.Quarantine;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeRole;
import io.holdfast.raft.StartupDecision.Step;
import io.holdfast.raft.backup.ClusterRestore;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.group.NodeState;
import io.holdfast.raft.membership.BootstrapDecision.Verdict;
import io.holdfast.raft.membership.ClusterBootstrap;
import io.holdfast.raft.membership.ClusterConflicts;
import io.holdfast.raft.membership.CoordinationStatus;
import io.holdfast.raft.membership.GreetingExchange;
import io.holdfast.raft.membership.OutdatedDisk;
import io.holdfast.raft.peer.UpgradeAgreement;
import io.holdfast.raft.ratis.RatisServer;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.transport.PeerPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Takes this node into its cluster and out of it: carries out the {@link StartupDecision}, makes the transitions of the
 * {@link NodeState}, and owns the node's identity and Raft server.
 */
final class NodeParticipation {

    static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LINGER = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(NodeParticipation.class);

    /** The data directory, and the components that may replace its contents at startup. */
    record Disk(DataDirectory data, ClusterRestore restore, OutdatedDisk outdated, SharedStorage storage) {}

    private final NodeSetup setup;
    private final LocalNode local;
    private final Disk disk;
    private final LocalGroups groups;
    private final ClusterBootstrap clusterBootstrap;
    private final ClusterConflicts conflicts;
    private final GreetingExchange greetings;
    private final UpgradeAgreement features;
    private final DiskInspection inspection;
    private final GroupJoin join;
    private final RatisServerStarter engineStart;
    private final Executor threads;

    /** Answers other nodes while the disk is outdated, because they may wait for a response before they vote. */
    private volatile @Nullable PeerPort interimPort;

    NodeParticipation(
            NodeSetup setup,
            LocalNode local,
            Disk disk,
            LocalGroups groups,
            ClusterBootstrap clusterBootstrap,
            ClusterConflicts conflicts,
            GreetingExchange greetings,
            UpgradeAgreement features,
            DiskInspection inspection,
            GroupJoin join,
            RatisServerStarter engineStart,
            Executor threads) {
        this.setup = setup;
        this.local = local;
        this.disk = disk;
        this.groups = groups;
        this.clusterBootstrap = clusterBootstrap;
        this.conflicts = conflicts;
        this.greetings = greetings;
        this.features = features;
        this.inspection = inspection;
        this.join = join;
        this.engineStart = engineStart;
        this.threads = threads;
    }

    /**
     * Decides what to do with the data directory, and prepares its groups.
     *
     * @return no groups unless they are to be opened
     */
    List<Prepared> recover() {
        var outcome = inspection.run(local.identity());
        local.moveTo(carryOut(outcome.step(), outcome.prepared()));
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
            case Step.AwaitMajority(var evidence) -> {
                disk.outdated().reject(evidence);
                groups.forget();
                yield new NodeState.Outdated(prepared.stream()
                        .filter(one -> one.isOnDisk() || LocalGroups.isCoordination(one.group()))
                        .map(one -> one.group().name())
                        .toList());
            }
            case Step.Recover _ -> {
                disk.outdated().beforeOpening();
                yield new NodeState.Joining();
            }
        };
    }

    /** Sets all data aside, so that the node joins as if its disk were empty. A majority must have the data. */
    private void quarantine(String cause) {
        groups.forget();
        var kept = disk.data().quarantine().moveAll(setup.runtime().clock().instant(), cause);
        local.replaceIdentity(disk.data().identity(local.identity().node(), null));
        LOG.warn("the data of this node was moved to {}; it joins with an empty disk", kept);
    }

    private void replaceOutdatedDisk(List<String> outdatedGroups) {
        try {
            while (!local.isLeaving() && !disk.outdated().isDispensable(outdatedGroups)) {
                if (disk.outdated().obeyAcceptance()) {
                    startAgain(this::recover);
                    return;
                }
                Thread.sleep(OutdatedDisk.POLL_INTERVAL);
                clusterBootstrap.learnMembers(local.identity());
            }
            startAgain(() -> {
                quarantine(Quarantine.OUTDATED);
                disk.outdated().release();
                local.moveTo(new NodeState.Empty());
                return List.of();
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (UncheckedIOException e) {
            disk.storage().failed(e);
        } catch (RuntimeException e) {
            local.refuse(
                    "the outdated disk cannot be replaced or opened (" + e + "); fix the cause and restart this node");
        }
    }

    /** Leaves the state {@code Outdated}, unless the node is shutting down. */
    private synchronized void startAgain(Supplier<List<Prepared>> transition) {
        if (!local.isLeaving()) {
            closeInterimPort();
            start(transition.get());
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
        switch (local.state()) {
            case NodeState.Removed _ -> logRemoved();
            case NodeState.Outdated(var outdatedGroups) -> {
                interimPort = engineStart.openPortOnly();
                threads.execute(() -> replaceOutdatedDisk(outdatedGroups));
            }
            case NodeState.Empty _ -> {
                local.replaceServer(engineStart.start(local.identity().node(), List.of()));
                threads.execute(this::bootstrap);
            }
            case NodeState.Joining _ -> reopen(prepared);
            case NodeState.Refused(var reason) -> throw new ConfigurationRefusedException(reason);
            case NodeState.Starting _, NodeState.Spare _, NodeState.Member _ ->
                throw new IllegalStateException("a node cannot start as " + local.state());
        }
    }

    private void reopen(List<Prepared> prepared) {
        var known = local.identity();
        local.replaceServer(engineStart.start(known.peer(), prepared));
        var voters = prepared.getFirst().members();
        if (voters.size() == 1) {
            // Two sole voters that start together find each other only now that their ports are open.
            greetings.greetAtStart(known, voters);
        }
        if (local.state() instanceof NodeState.Refused(var reason)) {
            throw new ConfigurationRefusedException(reason);
        }
        LOG.info(
                "recovered node={} peer={} cluster={} groups={} data={}",
                known.node(),
                known.peer(),
                known.clusterId(),
                prepared.stream().filter(LocalGroups.Prepared::isOnDisk).count(),
                setup.node().dataDir());
        join.begin(prepared, runningEngine());
    }

    private RatisServer runningEngine() {
        var running = local.server();
        if (running == null) {
            throw new IllegalStateException("the Raft server has not been started");
        }
        return running;
    }

    private void bootstrap() {
        boolean wasMember = !disk.data().quarantine().entries().isEmpty();
        switch (clusterBootstrap.decide(local.identity(), wasMember, local::isLeaving)) {
            case Verdict.Found(var founder, var knownNodes) -> {
                setup.members().learn(knownNodes);
                found(founder);
            }
            case Verdict.Rejoin(var newcomer, var knownNodes) -> {
                setup.members().learn(knownNodes);
                rejoin(newcomer, knownNodes);
            }
            case Verdict.Refuse(var reason) -> local.refuse(reason);
            case Verdict.Wait _ -> LOG.debug("the node is stopping before it has joined the cluster");
        }
    }

    private void found(Identity founder) {
        engineStart.measureLinks(founder);
        var failure = disk.restore().install(founder);
        if (failure != null) {
            local.refuse(failure);
            return;
        }
        conflicts.restoredFrom(disk.restore().origin(founder));
        settle(founder);
        features.onFounded();
        LOG.info(
                "founding node={} cluster={} founders={} data-groups={}",
                founder.node(),
                founder.clusterId(),
                founder.founders().keySet(),
                founder.dataGroups());
        enterUnlessLeaving(() -> disk.restore().isFor(founder) ? restartEngine(founder) : groups.prepare(founder));
    }

    private void rejoin(Identity newcomer, List<NodeRecord> knownNodes) {
        // An edge node cannot replace a voter of its name, and instead waits for the removal of that voter.
        knownNodes.stream()
                .filter(row -> row.node().equals(newcomer.node()) && !row.isLeaving())
                .filter(_ -> setup.node().role() != NodeRole.EDGE)
                .forEach(row -> greetings.succeed(row.peer()));
        // Joining would remove the older peer of this name, so that must not be running.
        greetings.greetAtStart(newcomer, List.of());
        if (local.state() instanceof NodeState.Refused) {
            disk.data().discardIdentity();
            return;
        }
        engineStart.measureLinks(newcomer);
        settle(newcomer);
        boolean hasLostData = knownNodes.stream().anyMatch(row -> row.node().equals(newcomer.node()));
        LOG.atLevel(hasLostData ? Level.WARN : Level.INFO)
                .log("this disk is empty: node={} joining as peer={}", newcomer.node(), newcomer.peer());
        enterUnlessLeaving(() -> restartEngine(newcomer));
    }

    /** Excludes {@link #leave}, because a shutdown would not close a server that is still starting. */
    private synchronized void enterUnlessLeaving(Supplier<List<Prepared>> preparation) {
        if (!local.isLeaving()) {
            local.moveTo(new NodeState.Joining());
            var prepared = preparation.get();
            join.begin(prepared, runningEngine());
        }
    }

    /** Restarts the Raft server, to load restored groups from disk or to use a new peer id. */
    private List<Prepared> restartEngine(Identity self) {
        var before = runningEngine();
        local.replaceServer(null); // otherwise closing it would look like a failure
        before.close();
        var prepared = groups.prepare(self);
        local.replaceServer(engineStart.start(self.peer(), prepared));
        return prepared;
    }

    private void settle(Identity settled) {
        disk.data().store(settled);
        local.replaceIdentity(settled);
    }

    /**
     * Called when the cluster has removed this node: it stops taking part in all groups, and reports its removal to
     * callers.
     *
     * @return false if the removal was already known
     */
    synchronized boolean markRemoved() {
        if (local.identity().removed()) {
            return false;
        }
        settle(local.identity().asRemoved());
        local.moveTo(new NodeState.Removed());
        logRemoved();
        threads.execute(this::linger);
        return true;
    }

    /** Keeps the Raft server running for a while: other nodes may still invalidate this node's cached copies. */
    private void linger() {
        try {
            Thread.sleep(LINGER);
            var running = local.server();
            local.replaceServer(null);
            if (running != null) {
                running.close(CLOSE_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void logRemoved() {
        var self = local.identity();
        boolean mayFound = self.founders().keySet().equals(Set.of(self.node()))
                && !setup.members().joins();
        LOG.warn(
                "node={} peer={} {}{}",
                self.node(),
                self.peer(),
                CoordinationStatus.REMOVED,
                mayFound ? ", with " + conflicts.joinSetting(List.of("PEER_ADDRESS_OF_A_MEMBER")) : "");
    }

    /** Stops joining groups, because the node is shutting down. */
    synchronized void leave() {
        local.markLeaving();
    }

    void close() {
        closeInterimPort();
        var running = local.server();
        if (running != null) {
            running.close(CLOSE_TIMEOUT);
        }
    }
}
