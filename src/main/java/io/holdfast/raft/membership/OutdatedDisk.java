package io.holdfast.raft.membership;

import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.store.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Treats a disk that is missing acknowledged entries as lost: its data is moved aside, and the node joins under a new
 * peer id. The data is deleted once the node has the cluster's state again.
 */
public final class OutdatedDisk {

    private static final long POLL_MILLIS = 500;

    /** A node that is waiting for other nodes repeats its warning after this many polls. */
    private static final int POLLS_PER_WARNING = 60;

    /** Other nodes usually start, and a replica catches up, within this many polls. */
    private static final int POLLS_BEFORE_WARNING = 10;

    private static final String REMEDY =
            "to continue without them, restart it with holdfast.verify.await-all-nodes=false";

    private static final Logger LOG = LoggerFactory.getLogger(OutdatedDisk.class);

    private final DataDirectory data;
    private final LocalGroups groups;
    private final NodeSetup setup;
    private final PeerClients peerClients;
    private final SharedStorage sharedStorage;
    private final boolean awaitsAllNodes;

    /** The check run at startup; null if the disk was empty, or the check has ended. */
    private @Nullable AcknowledgementCheck check;

    public OutdatedDisk(
            DataDirectory data,
            LocalGroups groups,
            NodeSetup setup,
            PeerClients peerClients,
            SharedStorage sharedStorage) {
        this.awaitsAllNodes = setup.verify().awaitAllNodes();
        this.data = data;
        this.groups = groups;
        this.setup = setup;
        this.peerClients = peerClients;
        this.sharedStorage = sharedStorage;
    }

    /** Whether the disk was outdated, so that the node now has to start as with an empty one. No group is open yet. */
    public boolean wasSetAside(Identity known, List<Prepared> prepared) {
        var asked = new AcknowledgementCheck(setup, peerClients, known, prepared);
        var missing = asked.missingAtStart();
        if (missing == null) {
            check = asked;
            holdBack(awaitsAllNodes && !asked.unansweredMembers().isEmpty());
            return false;
        }
        groups.forget();
        data.outdated().setAside();
        LOG.warn(
                "this disk is outdated: {}. node={} joins with an empty disk; the old data is in {} until it has joined",
                missing,
                known.node(),
                data.outdated().directory());
        return true;
    }

    private void holdBack(boolean isHeldBack) {
        groups.all().forEach(group -> group.state().trust().awaitNodes(isHeldBack));
    }

    /**
     * Keeps querying the nodes that did not answer at the start, and stops this node if one of them knows of
     * acknowledged entries that were missing here. Deletes the outdated data once this node is ready.
     */
    public void watch(BooleanSupplier isReady) {
        try {
            for (int polls = 0; check != null || data.outdated().exists(); polls++) {
                Thread.sleep(POLL_MILLIS);
                if (check != null && !askAgain(check, isReady, polls % POLLS_PER_WARNING == POLLS_BEFORE_WARNING)) {
                    check = null;
                }
                if (sharedStorage.failure() == null && data.outdated().exists() && isReady.getAsBoolean()) {
                    data.outdated().delete();
                    LOG.info("deleted the outdated data in {}", data.outdated().directory());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether any node has yet to respond, or may have a more recent log. */
    private boolean askAgain(AcknowledgementCheck asked, BooleanSupplier isReady, boolean mayWarn) {
        var missing = asked.missingLater();
        if (missing != null) {
            holdBack(true);
            sharedStorage.failed(new UncheckedIOException(
                    "this disk is outdated: " + missing
                            + ". If this node has voted since, acknowledged changes may be lost;"
                            + " start it again, and see docs/internals/membership.md",
                    new IOException(missing)));
            return false;
        }
        if (!asked.isComplete()) {
            asked.updateMembers();
        }
        var unanswered = asked.unansweredMembers();
        if (unanswered.isEmpty()) {
            holdBack(false);
        } else if (awaitsAllNodes && mayWarn) {
            LOG.warn("this node waits for {} before it votes; {}", unanswered, REMEDY);
        }
        var ahead = asked.peerLogs().askThoseAhead();
        if (mayWarn && !ahead.isEmpty()) {
            LOG.warn("this node votes only for a log as recent as that of {}; {}", ahead, REMEDY);
        }
        // No log is known to be ahead of a replica that is not open yet.
        return !asked.isComplete() || !ahead.isEmpty() || (awaitsAllNodes && !isReady.getAsBoolean());
    }
}
