package io.holdfast.raft;

import io.holdfast.cluster.ShutdownPhases;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.ReplicationWatchdog;
import io.holdfast.raft.group.SilentLeaderWatchdog;
import io.holdfast.raft.membership.LeadershipTransfer;
import io.holdfast.raft.plan.TransferReason;
import io.holdfast.raft.storage.StorageRefusedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the Raft node before the web server, stops it after the web server, and runs its periodic checks in between.
 * If the Ratis server closed itself (a broken invariant or an unreadable entry), the process exits,
 * because the node could no longer take part in the cluster.
 */
final class NodeLifecycle implements SmartLifecycle {

    /** The exit code of the process if the Ratis server has stopped by itself. */
    static final int RAFT_STOPPED = 70;

    /** The exit code of a node that must be restarted to rebuild its replicas; service managers restart it. */
    static final int REBUILD = 75;

    /** The exit code at the limit of threads, which the JVM also uses when the heap is exhausted. */
    static final int EXHAUSTED = 3;

    private static final Logger LOG = LoggerFactory.getLogger(NodeLifecycle.class);

    private final RaftNode raftNode;
    private final Map<String, ReplicationWatchdog> watchdogs = new HashMap<>();
    private final Map<String, SilentLeaderWatchdog> silentLeaders = new HashMap<>();
    private final IntConsumer exit;
    private final List<PeriodicTask> tasks = new CopyOnWriteArrayList<>();
    private volatile boolean running;

    /** @param exit ends the node with an exit code */
    NodeLifecycle(RaftNode raftNode, IntConsumer exit) {
        this.raftNode = raftNode;
        this.exit = exit;
    }

    @Override
    public void start() {
        try {
            raftNode.start();
        } catch (RuntimeException e) {
            // Spring stops only what has started.
            raftNode.stop();
            throw e;
        }
        running = true;
        schedule(PeriodicWork.EXIT, this::checkExit);
        schedule(PeriodicWork.REGISTRY, () -> raftNode.clusterMembership().tick());
        schedule(PeriodicWork.STATE_CHANGES, () -> raftNode.stateChangeLogs().forEach(StateChangeLog::tick));
        whileServing(PeriodicWork.HEALTH, now -> raftNode.health().check(raftNode.groups(), raftNode.leader(), now));
        whileServing(PeriodicWork.PROBES, now -> raftNode.health().probe(now));
        whileServing(PeriodicWork.VERIFICATION, _ -> raftNode.verifier().tick());
        whileServing(PeriodicWork.REBUILD, _ -> raftNode.verifier().checkRebuild());
        whileServing(PeriodicWork.REPLICATION, this::checkGroups);
        whileServing(PeriodicWork.MEMORY, _ -> raftNode.memory().tick());
        raftNode.clusterMembership().periodicWork().forEach(this::whileServing);
        whileServing(PeriodicWork.HEARTBEATS, now -> raftNode.heartbeats().tick(now));
    }

    private void schedule(PeriodicWork work, Runnable round) {
        var task = raftNode.scheduler().task(work, round);
        tasks.add(task);
        task.startAfter(PeriodicWork.REGISTRY.period());
    }

    /** @param round receives a monotonic time in milliseconds, and runs only while the node has a Raft server */
    private void whileServing(PeriodicWork work, LongConsumer round) {
        schedule(work, () -> {
            if (raftNode.ratisServer() != null) {
                round.accept(System.nanoTime() / 1_000_000);
            }
        });
    }

    private void checkExit() {
        if (hasEnded()) {
            tasks.forEach(PeriodicTask::finish);
        }
    }

    private void checkGroups(long nowMillis) {
        PeriodicTask.forEach(PeriodicWork.REPLICATION, raftNode.groups(), group -> checkReplication(group, nowMillis));
        PeriodicTask.forEach(PeriodicWork.REPLICATION, raftNode.groups(), this::checkLeader);
    }

    private void checkReplication(LocalGroup group, long nowMillis) {
        watchdogs
                .computeIfAbsent(group.name(), _ -> new ReplicationWatchdog())
                .tick(group, raftNode.clusterMembership()::isAlive, nowMillis);
    }

    private void checkLeader(LocalGroup group) {
        silentLeaders
                .computeIfAbsent(group.name(), _ -> new SilentLeaderWatchdog())
                .tick(group);
    }

    private boolean hasEnded() {
        var refusal = raftNode.refusal();
        if (refusal != null) {
            LOG.error("{}; this node is stopping with exit code {}", refusal, ConfigurationRefusedException.EXIT_CODE);
            exit.accept(ConfigurationRefusedException.EXIT_CODE);
            return true;
        }
        if (raftNode.sharedStorage().failure() != null) {
            LOG.error(
                    "this node is stopping with exit code {}: its storage has failed, so its state could diverge",
                    StorageRefusedException.EXIT_CODE);
            exit.accept(StorageRefusedException.EXIT_CODE);
            return true;
        }
        if (raftNode.health().isExitDue()) {
            LOG.error(
                    "this node is stopping with exit code {}: it has run out of threads; raise its limit of processes"
                            + " (TasksMax, the container's pids limit or ulimit -u), and start it again",
                    EXHAUSTED);
            exit.accept(EXHAUSTED);
            return true;
        }
        if (raftNode.verifier().rebuild().isRestartDue()) {
            LOG.error("this node is stopping with exit code {}; start it again to rebuild its replicas", REBUILD);
            exit.accept(REBUILD);
            return true;
        }
        // Ratis also stops if the other members tell it that this node was removed while it was down; the process then
        // keeps running, to report that.
        if (isGone() && !raftNode.clusterMembership().isBeingRemoved()) {
            LOG.error("the Raft server stopped unexpectedly; this node is stopping with exit code {}", RAFT_STOPPED);
            exit.accept(RAFT_STOPPED);
            return true;
        }
        return false;
    }

    private boolean isGone() {
        var ratisServer = raftNode.ratisServer();
        return running
                && !raftNode.isLeaving()
                && ratisServer != null
                && (raftNode.hasClosedGroup() || (raftNode.group() != null && !ratisServer.isAlive()));
    }

    @Override
    public void stop() {
        running = false;
        tasks.forEach(PeriodicTask::stop);
        raftNode.stop();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Starts before the web server, which has the second-highest phase. */
    @Override
    public int getPhase() {
        return 0;
    }

    /**
     * Transfers leadership of each group as one of the first steps of the shutdown: closing Ratis does not, and the
     * cluster would have to wait for elections. Requests that wait on this node are then released, so that clients go
     * to another node.
     */
    static final class Handover implements SmartLifecycle {

        private final RaftNode raftNode;
        private volatile boolean running;

        Handover(RaftNode raftNode) {
            this.raftNode = raftNode;
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            raftNode.resign();
            var handovers = raftNode.groups().stream()
                    .filter(LocalGroup::leads)
                    .map(this::handOver)
                    .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(handovers).join();
            raftNode.leave();
        }

        /** A transfer that is already in progress may fail, so another one follows it. */
        private CompletableFuture<LeadershipTransfer.Outcome> handOver(LocalGroup group) {
            var transfer = raftNode.clusterMembership().leadershipTransfer();
            return transfer.start(group, TransferReason.SHUTDOWN)
                    .thenCompose(outcome -> outcome == LeadershipTransfer.Outcome.BUSY
                            ? transfer.start(group, TransferReason.SHUTDOWN)
                            : CompletableFuture.completedFuture(outcome));
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return ShutdownPhases.LEAD;
        }
    }
}
