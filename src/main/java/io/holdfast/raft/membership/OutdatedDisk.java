package io.holdfast.raft.membership;

import static io.holdfast.diagnosis.Phrases.duration;
import static io.holdfast.diagnosis.Phrases.listed;

import io.holdfast.diagnosis.FindingCode;
import io.holdfast.disk.AtomicFile;
import io.holdfast.disk.Identity;
import io.holdfast.disk.Quarantine;
import io.holdfast.raft.group.Abstention;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.storage.StorageRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a restarted node from voting until another node or an operator has confirmed that its disk is no older copy.
 * An outdated disk is treated as lost: once a majority serves without it, its data is quarantined, and the node joins
 * under a new peer id. The data is deleted once the node has the cluster's state again.
 */
public final class OutdatedDisk {

    public static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final long RPC_TIMEOUT_MILLIS = 2_000;
    private static final String ACCEPTANCE = "create the file " + DataDirectory.ACCEPTANCE + " in its data directory";
    private static final Logger LOG = LoggerFactory.getLogger(OutdatedDisk.class);

    /** @param alone the groups that have no other member, so that no other node can have later entries */
    private record Checks(AcknowledgementCheck positions, CounterSurvey counters, List<LocalGroup> alone) {

        DiskVerdict verdict() {
            return counters.verdict(positions.members());
        }
    }

    private final DataDirectory data;
    private final LocalNode local;
    private final NodeSetup setup;
    private final PeerClients peerClients;
    private final SharedStorage sharedStorage;
    private final ActivityCounters counters;

    /** The checks of the start; null if the disk was empty, or they have ended. */
    private volatile @Nullable Checks checks;

    private volatile boolean isHeldBack;
    private volatile boolean isAccepted;
    private volatile boolean isRestartDue;

    public OutdatedDisk(
            DataDirectory data,
            LocalNode local,
            NodeSetup setup,
            PeerClients peerClients,
            SharedStorage sharedStorage,
            ActivityCounters counters) {
        this.data = data;
        this.local = local;
        this.setup = setup;
        this.peerClients = peerClients;
        this.sharedStorage = sharedStorage;
        this.counters = counters;
    }

    /** Why the disk is outdated; null if it is not known to be. No group is open yet. */
    public @Nullable String evidence(Identity known, List<Prepared> prepared) {
        if (isAccepted) {
            return null;
        }
        try {
            if (Files.exists(data.outdatedFile())) {
                return Files.readString(data.outdatedFile());
            }
        } catch (IOException e) {
            throw unusable(e);
        }
        var started = new Checks(
                new AcknowledgementCheck(setup, peerClients, known, prepared),
                new CounterSurvey(setup.members(), peerClients, known.peer(), counters.of(known.peer())),
                prepared.stream()
                        .filter(one -> one.members().size() == 1
                                && one.members().stream()
                                        .allMatch(member ->
                                                member.getId().toString().equals(known.peer())))
                        .map(Prepared::group)
                        .toList());
        checks = started;
        var asked = started.counters().ask();
        var missing = started.positions().missingAtStart();
        asked.join();
        return missing == null && started.verdict() instanceof DiskVerdict.Outdated outdated
                ? describe(outdated)
                : missing;
    }

    private static String describe(DiskVerdict.Outdated outdated) {
        return "%s has heard from this node at least %s after the disk ends"
                .formatted(outdated.witness(), duration(outdated.gap().toMillis()));
    }

    /** Called before the groups open. Keeps them out of consensus if the disk is not confirmed yet. */
    public void beforeOpening() {
        var started = checks;
        if (started != null && started.verdict() instanceof DiskVerdict.Unconfirmed) {
            holdBack(true);
            started.alone().forEach(group -> group.state().trust().awaitNodes(false));
        }
    }

    /** Keeps the disk out of service, also across restarts, and stops checking it. */
    public void reject(String evidence) {
        checks = null;
        isHeldBack = true;
        try {
            AtomicFile.write(data.outdatedFile(), out -> out.write(evidence.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw unusable(e);
        }
        abstain(new Abstention(
                FindingCode.NODE_NOT_MEMBER,
                "this disk is outdated: " + evidence,
                "Start all other nodes. It rejoins with an empty disk once they serve without it. If they cannot, accept"
                        + " this disk and the loss of later writes: " + ACCEPTANCE + '.'));
    }

    private void abstain(Abstention abstention) {
        if (!abstention.equals(local.abstention())) {
            local.abstain(abstention);
            LOG.warn(
                    "{} See docs/operate/recovery.md#a-node-does-not-vote",
                    abstention.describe(setup.node().id()));
        }
    }

    private StorageRefusedException unusable(IOException cause) {
        return new StorageRefusedException(
                "this disk is outdated, and " + data.outdatedFile() + " cannot be used: " + cause, cause);
    }

    /** Whether a majority of each of these groups confirms its leader. The local replicas must not take part. */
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

    /** Ends all checks, and lets the node vote, if an operator has accepted the disk. Returns whether one has. */
    public boolean obeyAcceptance() {
        if (!deleteAcceptance()) {
            return false;
        }
        try {
            Files.deleteIfExists(data.outdatedFile());
        } catch (IOException e) {
            throw unusable(e);
        }
        LOG.warn(
                "an operator has accepted this disk; node={} votes",
                setup.node().id());
        isAccepted = true;
        checks = null;
        release();
        return true;
    }

    /** Deletes an acceptance that nothing waits for, because it would apply to a later start. Called periodically. */
    public void discardAcceptance() {
        if (!isHeldBack && deleteAcceptance()) {
            LOG.info("deleted {}: this disk needs no acceptance", data.acceptanceFile());
        }
    }

    private boolean deleteAcceptance() {
        try {
            return Files.exists(data.acceptanceFile()) && Files.deleteIfExists(data.acceptanceFile());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + data.acceptanceFile(), e);
        }
    }

    /** Ends the abstention, because the disk was confirmed or accepted, or its data was moved aside. */
    public void release() {
        holdBack(false);
        local.abstain(null);
    }

    private void holdBack(boolean holdsBack) {
        isHeldBack = holdsBack;
        local.groups().forEach(group -> group.state().trust().awaitNodes(holdsBack));
    }

    /** Whether the node must restart to replace a disk that proved outdated after its groups had opened. */
    public boolean isRestartDue() {
        return isRestartDue;
    }

    /** Continues the checks of the start, and deletes the outdated data once this node is ready. */
    public void watch(BooleanSupplier isReady) {
        try {
            boolean mustDelete = Files.exists(data.outdatedFile()) || hasOutdatedData();
            while (checks != null || mustDelete) {
                Thread.sleep(POLL_INTERVAL);
                if (checks instanceof Checks started) {
                    askAgain(started);
                }
                if (sharedStorage.failure() == null && mustDelete && isReady.getAsBoolean()) {
                    deleteOutdatedData();
                    mustDelete = false;
                }
            }
        } catch (UncheckedIOException e) {
            sharedStorage.failed(e);
        } catch (StorageRefusedException e) {
            sharedStorage.failed(new UncheckedIOException(e.getMessage(), new IOException(e)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean hasOutdatedData() {
        return data.quarantine().entries().stream().anyMatch(Quarantine.Entry::isOutdated);
    }

    private void deleteOutdatedData() {
        try {
            if (hasOutdatedData()) {
                data.quarantine().deleteOutdated();
                LOG.info("deleted the outdated data from the quarantine");
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the outdated data from the quarantine: {}", e.toString());
        }
    }

    private void askAgain(Checks started) throws InterruptedException {
        if (local.identity().removed()) {
            checks = null;
            local.abstain(null);
        } else if (isHeldBack) {
            seekConfirmation(started);
        } else {
            askLateNodes(started.positions());
        }
    }

    private void seekConfirmation(Checks started) throws InterruptedException {
        var asked = started.counters().ask();
        var missing = started.positions().missingLater();
        asked.join();
        if (missing != null) {
            awaitReplacement(missing);
            return;
        }
        switch (started.verdict()) {
            case DiskVerdict.Outdated outdated -> awaitReplacement(describe(outdated));
            case DiskVerdict.Confirmed _ -> {
                if (local.abstention() != null) {
                    LOG.info(
                            "this disk is confirmed; node={} votes",
                            setup.node().id());
                }
                release();
            }
            case DiskVerdict.Unconfirmed(var awaited) -> {
                // A node that reaches no other one has no majority anyway.
                if (!obeyAcceptance() && started.counters().hasResponse()) {
                    abstain(unconfirmed(listed(awaited)));
                    started.positions().updateMembers();
                }
            }
        }
    }

    private static Abstention unconfirmed(String awaited) {
        return new Abstention(
                FindingCode.DISK_UNCONFIRMED,
                "this disk could be an older copy, and only " + awaited + " can tell",
                "Start " + awaited + ". If that is impossible, and this disk was not restored from a copy, accept it: "
                        + ACCEPTANCE + '.');
    }

    /** The groups are open, so only a restart can move their data aside. Those with other members have never voted. */
    private void awaitReplacement(String evidence) throws InterruptedException {
        reject(evidence);
        holdBack(true);
        var names = local.groups().stream()
                .filter(group -> group.isOpen() || LocalGroups.isCoordination(group))
                .map(LocalGroup::name)
                .toList();
        while (!isDispensable(names)) {
            if (obeyAcceptance()) {
                return;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        isRestartDue = true;
    }

    /** Stops this node if a node that did not respond at the start knows of acknowledged entries that it lacked. */
    private void askLateNodes(AcknowledgementCheck positions) {
        var missing = positions.missingLater();
        if (missing != null) {
            checks = null;
            holdBack(true);
            sharedStorage.failed(new UncheckedIOException(
                    "this disk is outdated: " + missing
                            + ". If this node has voted since, acknowledged changes may be lost;"
                            + " start it again, and see docs/internals/membership.md",
                    new IOException(missing)));
        } else if (positions.isComplete()) {
            checks = null;
        } else {
            positions.updateMembers();
        }
    }
}
