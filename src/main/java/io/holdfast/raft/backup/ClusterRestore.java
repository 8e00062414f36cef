package io.holdfast.raft.backup;

import io.holdfast.archive.ArchiveReader;
import io.holdfast.archive.ArchiveReader.Archive;
import io.holdfast.archive.DamagedArchiveException;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Primitive;
import io.holdfast.core.Scope;
import io.holdfast.disk.AtomicFile;
import io.holdfast.disk.Identity;
import io.holdfast.disk.SnapshotCopy;
import io.holdfast.disk.SnapshotFile;
import io.holdfast.disk.SnapshotHeader;
import io.holdfast.files.PrivateFiles;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.RestoreMark;
import io.holdfast.raft.storage.StorageRefusedException;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forms a cluster from a backup. Every founder reads the same archive, and writes the first snapshot of each group
 * from it; then they open the groups as after a restart. The node's identity is written last, so a node that is
 * stopped midway starts over.
 */
public final class ClusterRestore {

    private static final String PROPERTY = "holdfast.restore";
    private static final Logger LOG = LoggerFactory.getLogger(ClusterRestore.class);

    private final @Nullable Path file;
    private final @Nullable String warning;
    private final DataDirectory data;
    private final NodeRuntime runtime;
    private final int dataGroups;
    private final PeerDirectory members;
    private final List<Primitive<?, ?>> primitives;

    /** A joining node receives its state from the cluster, so it does not restore the archive. */
    public ClusterRestore(NodeSetup setup, DataDirectory data) {
        this.members = setup.members();
        this.file = members.joins() ? null : setup.groups().restore();
        this.warning = setup.restoreWarning();
        this.dataGroups = setup.groups().dataGroups();
        this.primitives = setup.primitives();
        this.data = data;
        this.runtime = setup.runtime();
    }

    /**
     * The identity on disk, or a new one. If this node is to restore an archive, it is verified first, and nothing is
     * written if it is refused.
     */
    public Identity identity(String node) {
        var known = data.knownIdentity();
        if (known != null && !known.clusterId().isEmpty()) {
            requireRestored(known);
            return data.identity(node, null);
        }
        if (warning != null) {
            LOG.warn("{}", warning);
        }
        var mark = file == null
                ? null
                : new RestoreMark(verify(file).id(), runtime.clock().millis());
        try {
            if (known != null && RestoreMark.of(known.birth()) != null) {
                data.deleteRestored();
            }
        } catch (IOException e) {
            throw new StorageRefusedException("an interrupted restore cannot be cleaned up: " + e, e);
        }
        return data.identity(node, mark);
    }

    private void requireRestored(Identity known) {
        if (file == null) {
            return;
        }
        if (!RestoreMark.isRestored(known.founders().values())) {
            throw new ConfigurationRefusedException(
                    PROPERTY + " is set, but this node belongs to cluster " + known.clusterId()
                            + " already; nothing was changed. Remove the property, or form a new cluster of nodes with"
                            + " empty data directories");
        }
        LOG.info("{} has no effect: this cluster has been restored", PROPERTY);
    }

    private Archive verify(Path archive) {
        var groups = new TreeSet<String>();
        try {
            var verified = ArchiveReader.read(archive, (name, _, content) -> {
                if (name.endsWith("/" + SnapshotCopy.SNAPSHOT)) {
                    groups.add(name.substring(0, name.indexOf('/')));
                    checkLevel(header(name, content));
                }
            });
            var taken = Instant.parse(verified.description().taken());
            if (taken.isAfter(runtime.clock().instant())) {
                throw new ConfigurationRefusedException(archive + " was saved at " + taken
                        + ", which is in the future according to the clock of this node; nothing was changed. Set the clock: the"
                        + " tokens of the new cluster are derived from it");
            }
            int saved = verified.description().dataGroups();
            if (saved > 0 && dataGroups == 0) {
                throw new ConfigurationRefusedException("holdfast.data-groups is 0, and " + archive
                        + " may have queues and caches, which need a data group; nothing was changed. Set"
                        + " holdfast.data-groups=" + saved + " or another number on all nodes");
            }
            if (!groups.equals(new TreeSet<>(LocalGroups.names(saved)))) {
                throw new DamagedArchiveException("it is incomplete and contains only the groups " + groups);
            }
            return verified;
        } catch (IOException e) {
            throw new ConfigurationRefusedException(refusal(archive, e));
        }
    }

    private static SnapshotHeader header(String name, InputStream content) throws IOException {
        var header = SnapshotFile.header(content);
        if (header == null) {
            throw new DamagedArchiveException(name + " has no valid snapshot header");
        }
        return header;
    }

    private static void checkLevel(SnapshotHeader header) throws IOException {
        if (header.featureLevel() > FeatureBound.CURRENT) {
            throw new DamagedArchiveException(
                    "it has feature level " + header.featureLevel() + ", but this version supports up to "
                            + FeatureBound.CURRENT + "; restore it with the version that saved it, or a later one");
        }
    }

    private static String refusal(Path archive, IOException e) {
        return e instanceof DamagedArchiveException
                ? archive + " cannot be restored: " + e.getMessage() + ". Nothing was changed; use another backup"
                : archive + " cannot be read (" + e + "). Nothing was changed; set " + PROPERTY
                        + " to a backup that this user can read, or remove it if the cluster was restored before";
    }

    /** The id of the cluster whose backup this node has restored; empty if there is none, or it was not recorded. */
    public String origin(Identity self) {
        try {
            return RestoreMark.isRestored(self.founders().values()) && Files.exists(data.originFile())
                    ? Files.readString(data.originFile())
                    : "";
        } catch (IOException e) {
            throw new StorageRefusedException(data.originFile() + " cannot be read (" + e + "); delete it", e);
        }
    }

    /** Whether this founder restores an archive. */
    public boolean isFor(Identity founder) {
        return file != null && RestoreMark.of(founder.birth()) != null;
    }

    /**
     * Writes the first snapshot of each group, if this founder restores an archive. Returns the reason for a failure,
     * or null on success.
     */
    public @Nullable String install(Identity founder) {
        var archiveFile = file;
        if (archiveFile == null || !isFor(founder)) {
            return null;
        }
        var staged = data.restoreDirectory();
        try {
            SnapshotCopy.deleteAll(staged);
            var archive = ArchiveReader.read(archiveFile, (name, _, content) -> unpack(staged, name, content));
            if (!RestoreMark.isSame(founder.birth(), new RestoreMark(archive.id(), 0))) {
                throw new DamagedArchiveException("it was replaced after this node had verified it");
            }
            int saved = archive.description().dataGroups();
            if (saved != founder.dataGroups()) {
                LOG.info("redistributing data-groups={} was={}", founder.dataGroups(), saved);
                var living = LocalGroups.living(Scope.DATA, primitives);
                RestoredDataGroups.replace(
                        staged, saved, founder.dataGroups(), living, new Codec(primitives), runtime.heapBytes());
            }
            var times = new Times(
                    Instant.parse(archive.description().taken()).toEpochMilli(),
                    RestoreMark.millisOf(founder.founders().values()),
                    RestoreMark.agreedMillisOf(founder.founders().values()));
            var peers =
                    founder.founders().keySet().stream().map(members::founder).toList();
            for (var group : LocalGroups.names(founder.dataGroups())) {
                var position = install(founder, group, staged.resolve(group), times, peers);
                LOG.info("restored group={} index={} sequence={}", group, position.index(), position.sequence());
            }
            var origin = archive.description().clusterId().getBytes(StandardCharsets.UTF_8);
            AtomicFile.write(data.originFile(), out -> out.write(origin));
            SnapshotCopy.deleteAll(staged);
            return null;
        } catch (IOException | RuntimeException e) {
            LOG.debug("the archive could not be restored", e);
            return file + " could not be restored (" + e + "); fix the cause and restart this node";
        }
    }

    /**
     * Altered archives have already been rejected, but the name is checked anyway because it determines the target
     * path.
     */
    private static void unpack(Path staged, String name, InputStream content) throws IOException {
        var target = staged.resolve(name).normalize();
        if (!target.startsWith(staged)) {
            throw new DamagedArchiveException("it contains the unexpected file " + name);
        }
        PrivateFiles.createDirectories(Objects.requireNonNull(target.getParent()));
        Files.copy(content, target);
    }

    /** When the backup was taken, and when it is restored; see {@link RestoredPosition#of}. */
    private record Times(long savedMillis, long restoredMillis, long agreedMillis) {}

    private SnapshotHeader install(Identity founder, String group, Path staged, Times times, List<RaftPeer> peers)
            throws IOException {
        var snapshot = staged.resolve(SnapshotCopy.SNAPSHOT);
        SnapshotHeader saved;
        try (var in = Files.newInputStream(snapshot)) {
            saved = header(snapshot.toString(), in);
        }
        var position = RestoredPosition.of(saved, times.savedMillis(), times.restoredMillis(), times.agreedMillis());
        if (group.equals(LocalGroups.COORDINATION)) {
            var living = LocalGroups.living(Scope.COORDINATION, primitives);
            RestoredCoordination.rewrite(snapshot, position, living, new Codec(living));
        } else {
            SnapshotFile.reposition(snapshot, position);
        }
        var id = LocalGroups.idOf(founder.clusterId(), group);
        data.found(group, id, staged, position, peers);
        return position;
    }
}
