package io.holdfast.raft.membership;

import io.holdfast.disk.Identity;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest.Part;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.ratis.RatisServer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the coordination group. A founder opens it together with the other founders. A node that joins later, or lost
 * its disk, opens it once its older peers are removed, and is then added. If the cluster has enough voters, it stays a
 * spare or data node and retries.
 */
public final class CoordinationGroupJoin {

    private static final long RETRY_MILLIS = 250;

    /** A spare node waits for a rare event, so it asks less often. */
    private static final long SPARE_RETRY_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(CoordinationGroupJoin.class);

    private final LocalGroup group;
    private final Identity identity;
    private final PeerDirectory peerDirectory;
    private final AdmissionRequests admissions;
    private final BooleanSupplier leaving;
    private final BooleanSupplier hasNoVacancy;
    private final Consumer<Boolean> onVacancy;
    private String loggedReason = "";

    /**
     * @param leaving whether this node is shutting down, or was removed
     * @param hasNoVacancy whether the cluster is known to have enough voters, so that no request is needed
     * @param onVacancy receives with each answer of the leader whether it has a voter position for this node
     */
    public CoordinationGroupJoin(
            LocalGroup group,
            Identity identity,
            PeerDirectory peerDirectory,
            AdmissionRequests admissions,
            BooleanSupplier leaving,
            BooleanSupplier hasNoVacancy,
            Consumer<Boolean> onVacancy) {
        this.group = group;
        this.identity = identity;
        this.peerDirectory = peerDirectory;
        this.admissions = admissions;
        this.leaving = leaving;
        this.hasNoVacancy = hasNoVacancy;
        this.onVacancy = onVacancy;
    }

    private boolean isLeaving() {
        return leaving.getAsBoolean();
    }

    private boolean isFounder() {
        return identity.peer().equals(identity.node());
    }

    /** Returns once this node is a member, or leaves. Failures are retried. */
    public void enter(RatisServer ratisServer, boolean isOnDisk) {
        boolean isOpen = isOnDisk;
        while (!isLeaving()) {
            try {
                if (!isOpen) {
                    open(ratisServer);
                    isOpen = true;
                }
                ensureMembership();
                return;
            } catch (RuntimeException e) {
                logReason(String.valueOf(e.getMessage()));
                pause();
            }
        }
    }

    /**
     * Opens the group on an empty disk. A node that is not a founder does so only after its older peers were removed.
     */
    private void open(RatisServer ratisServer) {
        while (!isFounder() && !isLeaving() && !reached(PeerResponse.Stage.REMOVED, Part.NOTHING)) {
            pause();
        }
        if (isLeaving()) {
            return;
        }
        var peers = isFounder()
                ? identity.founders().keySet().stream()
                        .map(peerDirectory::founder)
                        .toList()
                : List.<RaftPeer>of();
        group.open(ratisServer, peers);
    }

    /** Asks to be added until the group's configuration includes this peer. */
    private void ensureMembership() {
        while (!isLeaving() && !group.isMember()) {
            if (!isFounder() && reached(PeerResponse.Stage.ADDED, Part.OPEN)) {
                LOG.info(
                        "joined node={} peer={} cluster={} group={}",
                        identity.node(),
                        identity.peer(),
                        identity.clusterId(),
                        group.name());
                return;
            }
            pause();
        }
    }

    private boolean reached(PeerResponse.Stage wanted, Part part) {
        if (hasNoVacancy.getAsBoolean()) {
            return false;
        }
        var answer = admissions.ask(group.name(), identity, part, 0);
        if (answer instanceof PeerResponse.Admission full && full.stage() == PeerResponse.Stage.FULL) {
            onVacancy.accept(false);
            logReason("the cluster accepts no further voter; this node is a spare, unless its role is data."
                    + " If that is unexpected, run holdfast doctor");
            pause(SPARE_RETRY_MILLIS);
            return false;
        }
        if (answer instanceof PeerResponse.Admission admitted) {
            onVacancy.accept(true);
            return admitted.stage() == wanted || admitted.stage() == PeerResponse.Stage.ADDED;
        }
        if (answer instanceof PeerResponse.Declined declined) {
            logReason(declined.reason());
        }
        return false;
    }

    private void logReason(String reason) {
        if (!reason.equals(loggedReason)) {
            loggedReason = reason;
            LOG.info("waiting to join group={}: {}", group.name(), reason);
        }
    }

    static void pause() {
        pause(RETRY_MILLIS);
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
