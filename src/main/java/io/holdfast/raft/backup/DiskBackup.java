package io.holdfast.raft.backup;

import io.holdfast.backup.ArchiveDescription;
import io.holdfast.backup.ArchiveWriter;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.core.Primitive;
import io.holdfast.core.Scope;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.store.AtomicFile;
import io.holdfast.store.GroupCopy;
import io.holdfast.store.Identity;
import io.holdfast.store.RecoveryAdvice;
import io.holdfast.store.SnapshotCopy;
import io.holdfast.store.StoreDirectory;
import io.holdfast.store.StoreMemory;
import io.holdfast.store.UnsafeStorageException;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.protocol.RaftGroupId;

/** Writes an ordinary backup from the data directory of a stopped node, which it does not change. */
public final class DiskBackup {

    /** The directory cannot be saved; the message names the cause and the remedy. */
    public static final class RefusedException extends IOException {

        private static final long serialVersionUID = 1L;

        private RefusedException(String message) {
            super(message);
        }
    }

    private final Path root;
    private final DataDirectory data;
    private final List<Primitive<?, ?>> primitives;
    private final Codec codec;

    /** @param primitives all primitives of the node, ordered by number */
    public DiskBackup(Path root, List<Primitive<?, ?>> primitives) {
        this.root = root;
        this.data = new DataDirectory(root);
        this.primitives = primitives;
        this.codec = new Codec(primitives);
    }

    /**
     * Writes the archive, which exists only if this method returns normally. Temporary files are created next to it.
     *
     * @return the index of the last log entry of each group, by the group's name
     */
    public Map<String, Long> save(Path archive) throws IOException {
        var identity = identity();
        var names = LocalGroups.names(identity.dataGroups());
        for (var name : names) {
            requireUsable(name, LocalGroups.idOf(identity.clusterId(), name));
        }
        var parent = Objects.requireNonNull(archive.toAbsolutePath().getParent());
        if (Files.exists(archive)) {
            throw new RefusedException(archive + " already exists: specify another file");
        }
        if (!Files.isDirectory(parent) || !Files.isWritable(parent)) {
            throw new RefusedException(
                    "cannot write " + archive + ": specify a file in a directory that this user can write");
        }
        var work = Files.createTempDirectory(parent, archive.getFileName() + ".work-");
        try (var memory = new StoreMemory()) {
            var indexes = new LinkedHashMap<String, Long>();
            for (var name : names) {
                indexes.put(name, replay(name, LocalGroups.idOf(identity.clusterId(), name), work, memory));
            }
            var written = work.resolve("archive");
            AtomicFile.write(written, out -> pack(identity, names, work, out));
            if (written.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.setPosixFilePermissions(written, PosixFilePermissions.fromString("rw-------"));
            }
            AtomicFile.move(written, archive);
            return indexes;
        } finally {
            SnapshotCopy.deleteAll(work);
        }
    }

    private Identity identity() throws RefusedException {
        var identity = data.knownIdentity();
        if (identity == null) {
            throw new RefusedException(
                    root
                            + " has no readable identity.json: specify the data directory of a node, as a user who can read it");
        }
        if (identity.clusterId().isEmpty()) {
            throw new RefusedException(
                    root + " belongs to a node that has not joined a cluster: use another node's disk");
        }
        return identity;
    }

    private void requireUsable(String name, RaftGroupId id) throws IOException {
        if (!data.hasLog(id) || data.formerMembership(name) != null) {
            throw new RefusedException(root + " has no replica of " + name
                    + ": use the disk of a node that has all groups, or the last backup");
        }
        if (GroupCopy.isInUse(data.directory(id))) {
            throw new RefusedException(root + " is in use: stop its node first");
        }
        var divergence = data.divergence(name);
        if (divergence != null && divergence.verdict() == ReplicaVerdict.DIVERGED) {
            throw new RefusedException("the replica of " + name + " has diverged (" + divergence.evidence()
                    + "): use another node's disk, or delete " + data.divergenceFile(name) + " to save it anyway");
        }
    }

    private long replay(String name, RaftGroupId id, Path work, StoreMemory memory) throws IOException {
        var copy = work.resolve("copy-" + name);
        var scope = name.equals(LocalGroups.COORDINATION) ? Scope.COORDINATION : Scope.DATA;
        try {
            var group = GroupCopy.of(data.directory(id), data.durableFile(name), copy);
            var stores = scope == Scope.DATA ? new StoreDirectory(copy, root, memory, _ -> {}) : null;
            return ReplayedGroup.write(
                    group,
                    LocalGroups.living(scope, primitives),
                    codec,
                    stores,
                    Files.createDirectory(work.resolve(name)));
        } catch (UnsafeStorageException e) {
            var damage = String.valueOf(e.getMessage())
                    .replace("; " + RecoveryAdvice.about(copy), "")
                    .replace(copy.toString(), data.directory(id).toString());
            throw new RefusedException("the replica of " + name + " is damaged (" + damage
                    + "): use another node's disk, or the last backup");
        } finally {
            SnapshotCopy.deleteAll(copy);
        }
    }

    private static void pack(Identity identity, List<String> names, Path work, OutputStream out) throws IOException {
        var taken = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        // The data directory does not record the cluster name.
        var archive = new ArchiveWriter(
                out,
                new ArchiveDescription(
                        ArchiveDescription.FORMAT,
                        identity.clusterId(),
                        identity.clusterId(),
                        taken,
                        identity.dataGroups()));
        for (var name : names) {
            for (var file : SnapshotCopy.filesIn(work.resolve(name))) {
                try (var content = Files.newInputStream(work.resolve(name).resolve(file.name()))) {
                    archive.add(name + "/" + file.name(), file.bytes(), content);
                }
            }
        }
        archive.finish();
    }
}
