package io.holdfast.raft.membership;

import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.storage.StorageRefusedException;
import io.holdfast.store.AtomicFile;
import io.holdfast.store.Identity;
import io.holdfast.store.Quarantine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Treats a disk that is missing acknowledged entries as lost: once a majority serves without it, its data is
 * quarantined, and the node joins under a new peer id. The data is deleted once the node has the cluster's state again.
 */
public final class OutdatedDisk {

    private static final long POLL_MILLIS = 500;
    private static final long RPC_TIMEOUT_MILLIS = 2_000;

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

    /** Which acknowledged entries the disk lacks; null if none are known to be missing. No group is open yet. */
    public @Nullable String missingEntries(Identity known, List<Prepared> prepared) {
        var asked = new AcknowledgementCheck(setup, peerClients, known, prepared);
        check = asked;
        try {
            return Files.exists(data.outdatedFile()) ? Files.readString(data.outdatedFile()) : asked.missingAtStart();
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    /** Called before the groups open. Their votes may have to wait for the nodes that have not answered. */
    public void accept() {
        holdBack(awaitsAllNodes && check != null && !check.unansweredMembers().isEmpty());
    }

    /** Stops checking the disk, whose groups are never opened. */
    public void abandon() {
        check = null;
    }

    /** Keeps the disk out of service across restarts, because the node that knows of the entries forgets them. */
    public void record(String missingEntries) {
        try {
            AtomicFile.write(data.outdatedFile(), out -> out.write(missingEntries.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw unusable(e);
        }
        LOG.warn(
                "this disk is outdated: {}. node={} joins with an empty disk once a majority serves without it;"
                        + " start all other nodes, or see docs/operate/nodes.md#a-machine-was-restored-from-a-snapshot",
                missingEntries,
                setup.node().id());
    }

    private StorageRefusedException unusable(IOException cause) {
        return new StorageRefusedException(
                "this disk is outdated, and " + data.outdatedFile() + " cannot be used: " + cause, cause);
    }

    /** Whether a majority of each of these groups confirms its leader. The local replicas must be closed. */
    public boolean isDispensable(Collection<String> groupNames) {
        var addresses = setup.members().allAddresses();
        return groupNames.stream().allMatch(group -> {
            var responses = addresses.stream()
                    .map(address -> peerClients
                            .ask(address, new PeerRequest.ConfirmIndex(group), RPC_TIMEOUT_MILLIS)
                            .handle((response, _) -> response instanceof PeerResponse.Confirmed))
                    .toList();
            return responses.stream().anyMatch(CompletableFuture::join);
        });
    }

    private boolean hasOutdatedData() {
        return Files.exists(data.outdatedFile())
                || data.quarantine().entries().stream().anyMatch(Quarantine.Entry::isOutdated);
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
            boolean mustDelete = hasOutdatedData();
            for (int polls = 0; check != null || mustDelete; polls++) {
                Thread.sleep(POLL_MILLIS);
                if (check != null && !askAgain(check, isReady, polls % POLLS_PER_WARNING == POLLS_BEFORE_WARNING)) {
                    check = null;
                }
                if (sharedStorage.failure() == null && mustDelete && isReady.getAsBoolean()) {
                    data.quarantine().deleteOutdated();
                    mustDelete = false;
                    LOG.info("deleted the outdated data from the quarantine");
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the outdated data from the quarantine: {}", e.toString());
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
