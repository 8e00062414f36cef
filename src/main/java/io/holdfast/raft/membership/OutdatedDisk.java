package io.holdfast.raft.membership;

import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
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
 * Treats a disk that lacks what this node has acknowledged like one that was lost: its data is moved aside, and the node
 * joins under a new peer id. The data is deleted once the node has the cluster's state again.
 */
public final class OutdatedDisk {

    private static final long LOOK_MILLIS = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(OutdatedDisk.class);

    private final DataDirectory data;
    private final LocalGroups groups;
    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final SharedStorage sharedStorage;

    /** The check of this start; null if the disk was empty. */
    private @Nullable AcknowledgementCheck check;

    public OutdatedDisk(
            DataDirectory data,
            LocalGroups groups,
            PeerDirectory peerDirectory,
            PeerClients peerClients,
            SharedStorage sharedStorage) {
        this.data = data;
        this.groups = groups;
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.sharedStorage = sharedStorage;
    }

    /** Whether the disk was outdated, so that the node now has to start as with an empty one. No group is open yet. */
    public boolean wasSetAside(Identity known, List<Prepared> prepared) {
        var asked = new AcknowledgementCheck(peerDirectory, peerClients, known.peer(), prepared);
        var missing = asked.missing();
        if (missing == null) {
            check = asked;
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

    /**
     * Goes on asking the nodes that did not answer at the start, and ends this node if one of them knows of acknowledged
     * entries that are missing here. Then deletes what was set aside, once this node is ready.
     */
    public void watch(BooleanSupplier isReady) {
        try {
            var missing = check == null ? null : check.missingLater(groups::all);
            if (missing != null) {
                var cause = new IOException(missing);
                sharedStorage.failed(new UncheckedIOException(
                        "this disk is outdated: " + missing + "; start the node again, and it joins with an empty disk",
                        cause));
                return;
            }
            while (data.outdated().exists()) {
                Thread.sleep(LOOK_MILLIS);
                if (isReady.getAsBoolean()) {
                    data.outdated().delete();
                    LOG.info("deleted the outdated data in {}", data.outdated().directory());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
