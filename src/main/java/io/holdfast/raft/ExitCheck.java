package io.holdfast.raft;

import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.health.NodeHealth;
import io.holdfast.raft.membership.ClusterViews;
import io.holdfast.raft.membership.MembershipMaintenance;
import io.holdfast.raft.membership.OutdatedDisk;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.storage.StorageRefusedException;
import io.holdfast.raft.verify.RebuildDecision;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the process of a node that can no longer take part in its cluster, for example because the Ratis server has
 * closed itself after a broken invariant or an unreadable entry.
 *
 * @param exit ends the node with an exit code
 */
record ExitCheck(
        LocalNode local,
        SharedStorage storage,
        NodeHealth health,
        RebuildDecision rebuild,
        OutdatedDisk outdatedDisk,
        MembershipMaintenance maintenance,
        ClusterViews views,
        IntConsumer exit) {

    /** The exit code of the process if the Ratis server has stopped by itself. */
    static final int RAFT_STOPPED = 70;

    /** The exit code of a node that must be restarted to rebuild its replicas; service managers restart it. */
    static final int REBUILD = 75;

    /** The exit code at the limit of threads, which the JVM also uses when the heap is exhausted. */
    static final int EXHAUSTED = 3;

    private static final Logger LOG = LoggerFactory.getLogger(ExitCheck.class);

    /** Ends the process if it must exit, and returns whether it must. */
    boolean hasEnded() {
        var refusal = local.refusal();
        if (refusal != null) {
            LOG.error("{}; this node is stopping with exit code {}", refusal, ConfigurationRefusedException.EXIT_CODE);
            exit.accept(ConfigurationRefusedException.EXIT_CODE);
            return true;
        }
        if (storage.failure() != null) {
            LOG.error(
                    "this node is stopping with exit code {}: its storage has failed, so its state could diverge",
                    StorageRefusedException.EXIT_CODE);
            exit.accept(StorageRefusedException.EXIT_CODE);
            return true;
        }
        if (health.isExitDue()) {
            LOG.error(
                    "this node is stopping with exit code {}: it has run out of threads; raise its limit of processes"
                            + " (TasksMax, the container's pids limit or ulimit -u), and start it again",
                    EXHAUSTED);
            exit.accept(EXHAUSTED);
            return true;
        }
        if (rebuild.isRestartDue() || outdatedDisk.isRestartDue()) {
            LOG.error("this node is stopping with exit code {}; start it again to rebuild its replicas", REBUILD);
            exit.accept(REBUILD);
            return true;
        }
        // Ratis also stops if the other members tell it that this node was removed while it was down; the process then
        // keeps running, to report that.
        if (isGone() && !maintenance.isBeingRemoved()) {
            LOG.error("the Raft server stopped unexpectedly; this node is stopping with exit code {}", RAFT_STOPPED);
            exit.accept(RAFT_STOPPED);
            return true;
        }
        return false;
    }

    private boolean isGone() {
        var ratisServer = local.server();
        return !local.isLeaving()
                && ratisServer != null
                && (views.hasClosedGroup() || (local.openCoordination() != null && !ratisServer.isAlive()));
    }
}
