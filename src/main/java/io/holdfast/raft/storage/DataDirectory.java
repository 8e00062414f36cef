package io.holdfast.raft.storage;

import io.holdfast.cluster.NodeDirectory;
import io.holdfast.core.NodeFiles;
import io.holdfast.disk.AtomicFile;
import io.holdfast.disk.DataAccess;
import io.holdfast.disk.DurableIndex;
import io.holdfast.disk.FormerMembership;
import io.holdfast.disk.Identity;
import io.holdfast.disk.InitialSnapshot;
import io.holdfast.disk.LogFiles;
import io.holdfast.disk.LogRepair;
import io.holdfast.disk.Quarantine;
import io.holdfast.disk.RecoveryAdvice;
import io.holdfast.disk.SnapshotCleanup;
import io.holdfast.disk.SnapshotCopy;
import io.holdfast.disk.SnapshotHeader;
import io.holdfast.disk.UnsafeStorageException;
import io.holdfast.files.PrivateFiles;
import io.holdfast.raft.config.ConfigurationRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The data directory of a node: its identity, the Raft logs and snapshots, and one durable index for each group. */
public final class DataDirectory {

    /** The name of the file with which an operator accepts a disk that may be an older copy. */
    public static final String ACCEPTANCE = "accept-disk";

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private static final String DURABLE = "durable-";

    private final Path root;
    private final InstantSource clock;

    public DataDirectory(Path root, InstantSource clock) {
        this.clock = clock;
        this.root = root;
    }

    /** The identity on disk; null if there is none, or none that can be read. */
    public @Nullable Identity knownIdentity() {
        try {
            return Identity.load(root);
        } catch (UnsafeStorageException e) {
            LOG.debug("cannot read the node identity; the error will be reported when it is required", e);
            return null;
        }
    }

    /**
     * The identity on disk, or a new one, which is on disk when this returns.
     *
     * @param mark identifies the archive to restore; null if there is none. If the mark has changed, a node that has
     *     not joined a cluster yet gets a new identity
     */
    public Identity identity(String node, @Nullable RestoreMark mark) {
        try {
            NodeDirectory.create(root);
            quarantine().complete();
            PrivateFiles.createDirectories(raft());
            DataAccess.check(root);
            var known = Identity.load(root);
            if (known == null || (known.clusterId().isEmpty() && !RestoreMark.isSame(known.birth(), mark))) {
                known = mark == null ? Identity.generate(node) : mark.addTo(Identity.generate(node));
                known.store(root);
            }
            if (!known.node().equals(node)) {
                throw new ConfigurationRefusedException(root + " belongs to node " + known.node()
                        + ", but this node is " + node + "; set holdfast.node.data-dir to this node's own directory");
            }
            return known;
        } catch (AccessDeniedException e) {
            throw new UncheckedIOException(e);
        } catch (IOException | UncheckedIOException e) {
            throw new StorageRefusedException(
                    root + " cannot be used: " + e.getMessage()
                            + "; set holdfast.node.data-dir to a directory that can be written",
                    e);
        } catch (UnsafeStorageException e) {
            throw new StorageRefusedException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Deletes the identity of a node that has not joined a cluster, so that it can start under another name. */
    public void discardIdentity() {
        try {
            Files.deleteIfExists(root.resolve(NodeFiles.IDENTITY));
        } catch (IOException e) {
            LOG.warn("cannot delete the identity in {}: {}", root, e.toString());
        }
    }

    /** The file that keeps an outdated disk out of service across restarts. */
    public Path outdatedFile() {
        return root.resolve(Quarantine.OUTDATED_VERDICT);
    }

    public Path acceptanceFile() {
        return root.resolve(ACCEPTANCE);
    }

    public Quarantine quarantine() {
        return new Quarantine(root);
    }

    /** The file that stores the offset between a data group's time and this node's wall clock. */
    public Path clockFile(String name) {
        return root.resolve("clock-" + name);
    }

    /** The file that keeps a diverged replica out of service across restarts. */
    public Path divergenceFile(String name) {
        return root.resolve(Quarantine.VERDICT + name);
    }

    /** Why the replica of this group was taken out of service; null if it was not. */
    public @Nullable Divergence divergence(String name) {
        var file = divergenceFile(name);
        try {
            return Files.exists(file) ? Divergence.parse(Files.readString(file)) : null;
        } catch (IOException e) {
            throw new StorageRefusedException(file + " cannot be read (" + e + "); " + RecoveryAdvice.about(root), e);
        }
    }

    public void store(String name, Divergence divergence) throws IOException {
        AtomicFile.write(
                divergenceFile(name), out -> out.write(divergence.text().getBytes(StandardCharsets.UTF_8)));
    }

    /** The term that this node has stored for the group; 0 if it has none. */
    public long storedTerm(RaftGroupId group) {
        return LogFiles.storedTerm(directory(group));
    }

    /** The group's members according to the configuration on disk; empty if there is none. */
    public List<RaftPeer> storedMembers(RaftGroupId group) {
        try {
            var entry = LogEntryProto.parseFrom(LogFiles.storedConfiguration(directory(group)));
            return ProtoUtils.toRaftPeers(entry.getConfigurationEntry().getPeersList());
        } catch (IOException e) {
            throw new StorageRefusedException(
                    "the configuration in " + directory(group) + " cannot be read (" + e + "); "
                            + RecoveryAdvice.about(root),
                    e);
        }
    }

    /** The directory in which an archive is unpacked. */
    public Path restoreDirectory() {
        return root.resolve("restore-unpacked");
    }

    /** The file with the id of the cluster whose backup this node has restored. */
    public Path originFile() {
        return root.resolve("restored-from");
    }

    /** The directory for the snapshot copies that a backup reads. */
    public Path backupDirectory() {
        return root.resolve("snapshot-copies");
    }

    /** Deletes the group directories left by an interrupted restore; they have never been opened. */
    public void deleteRestored() throws IOException {
        SnapshotCopy.deleteAll(restoreDirectory());
        SnapshotCopy.deleteAll(raft());
        PrivateFiles.createDirectories(raft());
        try (var files = Files.newDirectoryStream(root, DURABLE + "*")) {
            for (var file : files) {
                Files.delete(file);
            }
        }
    }

    /**
     * Creates a group that begins with a snapshot.
     *
     * @param copy the files of the snapshot, which are moved
     */
    public void found(String name, RaftGroupId group, Path copy, SnapshotHeader position, Collection<RaftPeer> peers)
            throws IOException {
        var configuration = LogEntryProto.newBuilder()
                .setTerm(position.term())
                .setIndex(position.index())
                .setConfigurationEntry(
                        RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(peers)))
                .build();
        InitialSnapshot.install(copy, directory(group), position, configuration.toByteArray());
        try (var durableIndex = DurableIndex.open(durableFile(name))) {
            durableIndex.raise(position.index());
            durableIndex.store();
        }
    }

    public void store(Identity identity) {
        identity.store(root);
    }

    public Path raft() {
        return root.resolve("raft");
    }

    /** The group's durable index; its file exists if and only if the group's log does. */
    public DurableIndex durableIndex(String name, RaftGroupId group) {
        var file = durableFile(name);
        if (hasLog(group) && !Files.exists(file)) {
            throw new StorageRefusedException(
                    file + " is missing, so it is unknown what this node has acknowledged; "
                            + RecoveryAdvice.about(root),
                    null);
        }
        try {
            return DurableIndex.open(file);
        } catch (UnsafeStorageException | UncheckedIOException e) {
            throw new StorageRefusedException(String.valueOf(e.getMessage()), e);
        }
    }

    private Path absenceFile(String name) {
        return root.resolve("absent-" + name);
    }

    /** The record of this peer's earlier membership in the group; null if it is a member now, or never was. */
    public @Nullable FormerMembership formerMembership(String name) {
        try {
            return FormerMembership.load(absenceFile(name));
        } catch (UnsafeStorageException | UncheckedIOException e) {
            throw new StorageRefusedException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Deletes the data of a group that this node is no longer a member of, except for its term and vote. If it is
     * interrupted, it is repeated when the node starts. A diverged replica is quarantined instead.
     *
     * @param term the term of the leader that confirmed the removal
     * @param index the index of the configuration without this peer
     */
    public void deleteReplica(String name, RaftGroupId group, DurableIndex durableIndex, long term, long index) {
        var known = formerMembership(name);
        var formerMembership = known == null
                ? FormerMembership.of(directory(group), term, index)
                : known.until(term, index).withVoteOf(directory(group));
        deleteReplica(name, group, durableIndex, formerMembership);
    }

    private void deleteReplica(
            String name, RaftGroupId group, DurableIndex durableIndex, FormerMembership formerMembership) {
        formerMembership.store(absenceFile(name));
        var divergence = divergence(name);
        if (divergence != null && hasLog(group)) {
            var kept = quarantine()
                    .moveGroup(
                            clock.instant(),
                            divergence.cause(),
                            directory(group),
                            List.of(durableFile(name), divergenceFile(name)));
            LOG.warn("the {} replica of group={} was moved to {}", divergence.cause(), name, kept);
        }
        FormerMembership.deleteGroup(directory(group));
        durableIndex.lower(DurableIndex.NONE);
        try {
            Files.deleteIfExists(divergenceFile(name));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + divergenceFile(name), e);
        }
    }

    /**
     * Prepares the directory of a group that this node left, so that the Raft server can open it again; a leader has
     * confirmed that this peer is not a member. Data left by an interrupted deletion is removed first.
     *
     * @return the log index that this node has to reach before it may vote
     */
    public long comeBack(String name, RaftGroupId group, DurableIndex durableIndex, long term, long index) {
        var known = formerMembership(name);
        if (known == null) {
            throw new IllegalStateException("this node has no record of leaving the group " + name);
        }
        var formerMembership = known.until(term, index).withVoteOf(directory(group));
        deleteReplica(name, group, durableIndex, formerMembership);
        var returning = formerMembership.returning();
        returning.store(absenceFile(name));
        returning.begin(directory(group));
        return returning.index();
    }

    /**
     * Cleans up the directory of a group that this node left. A node that rejoined but has not reached the required
     * index has never had a vote, and starts again from scratch, because its log may list it as a member from long
     * ago.
     */
    private void settleAbsence(String name, RaftGroupId group, DurableIndex durableIndex) {
        var formerMembership = formerMembership(name);
        if (formerMembership == null) {
            return;
        }
        if (formerMembership.isReturning() && durableIndex.value() >= formerMembership.index()) {
            FormerMembership.end(absenceFile(name));
        } else {
            deleteReplica(name, group, durableIndex, formerMembership.withVoteOf(directory(group)));
        }
    }

    public Path durableFile(String name) {
        return root.resolve(DURABLE + name);
    }

    public boolean hasLog(RaftGroupId group) {
        return Files.isDirectory(directory(group).resolve("current"));
    }

    /** The directory with the log and the snapshots of a group. */
    public Path directory(RaftGroupId group) {
        return raft().resolve(group.getUuid().toString());
    }

    /**
     * Examines the group's log, which is then intact as far as can be verified without Ratis; damage after the last
     * acknowledged entry is cut off. Returns null if there is no log.
     */
    public LogRepair.@Nullable Diagnosis examine(String name, RaftGroupId group, DurableIndex durableIndex) {
        settleAbsence(name, group, durableIndex);
        if (!hasLog(group) && durableIndex.value() <= 0) {
            return null;
        }
        try {
            SnapshotCleanup.undoReplacement(directory(group));
            var diagnosis = LogRepair.examine(directory(group), durableIndex.value(), root);
            LOG.debug("log of group {}: {}", group, diagnosis);
            SnapshotCleanup.remove(directory(group));
            return diagnosis;
        } catch (IOException e) {
            throw new StorageRefusedException(
                    directory(group) + " cannot be cleaned up: " + e + "; make it a directory this user can write", e);
        } catch (UnsafeStorageException | UncheckedIOException e) {
            throw new StorageRefusedException(String.valueOf(e.getMessage()), e);
        }
    }
}
