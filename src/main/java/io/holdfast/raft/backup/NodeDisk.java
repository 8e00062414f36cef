package io.holdfast.raft.backup;

import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.core.Primitive;
import io.holdfast.core.Scope;
import io.holdfast.disk.GroupCopy;
import io.holdfast.disk.Identity;
import io.holdfast.disk.RecoveryAdvice;
import io.holdfast.disk.SnapshotCopy;
import io.holdfast.disk.StoreDirectory;
import io.holdfast.disk.StoreMemory;
import io.holdfast.disk.UnsafeStorageException;
import io.holdfast.raft.backup.DiskBackup.RefusedException;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.log.OutageClock;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.apache.ratis.protocol.RaftGroupId;

/** Reads the replicas in the data directory of a stopped node, without changing it. */
final class NodeDisk {

    private final Path root;
    private final DataDirectory data;
    private final Identity identity;

    /** @throws RefusedException if the directory does not belong to a stopped member of a cluster */
    NodeDisk(Path root) throws IOException {
        this.root = root;
        this.data = new DataDirectory(root, NodeRuntime.PROCESS.clock());
        var known = data.knownIdentity();
        if (known == null) {
            throw new RefusedException(
                    root
                            + " has no readable identity.json: specify the data directory of a node, as a user who can read it");
        }
        if (known.clusterId().isEmpty()) {
            throw new RefusedException(
                    root + " belongs to a node that has not joined a cluster: use another node's disk");
        }
        this.identity = known;
        for (var group : LocalGroups.names(known.dataGroups())) {
            if (GroupCopy.isInUse(data.directory(idOf(group)))) {
                throw new RefusedException(root + " is in use: stop its node first");
            }
        }
    }

    Path root() {
        return root;
    }

    Identity identity() {
        return identity;
    }

    boolean hasReplica(String group) {
        var former = data.formerMembership(group);
        return data.hasLog(idOf(group)) && (former == null || former.isReturning());
    }

    /**
     * Replays a replica into a snapshot.
     *
     * @param target an empty directory; temporary files are created next to it
     * @param taken the time of the backup, up to which a data group counts its downtime
     * @throws RefusedException if the replica is diverged, damaged or incomplete
     */
    ReplayedGroup.End replay(String group, List<Primitive<?, ?>> primitives, Path target, Instant taken)
            throws IOException {
        var divergence = data.divergence(group);
        if (divergence != null && divergence.verdict() == ReplicaVerdict.DIVERGED) {
            throw refusal(
                    group,
                    "has diverged (" + divergence.evidence() + "; delete " + data.divergenceFile(group)
                            + " to use it anyway)");
        }
        var end = replayCopy(
                group, primitives, target, OutageClock.estimate(data.clockFile(group), taken.toEpochMilli()));
        var former = data.formerMembership(group);
        if (end.last().getIndex() < (former == null ? 0 : former.index())) {
            throw refusal(group, "had not yet received the group's data");
        }
        return end;
    }

    private ReplayedGroup.End replayCopy(String group, List<Primitive<?, ?>> primitives, Path target, long millis)
            throws IOException {
        if (Files.notExists(data.durableFile(group))) {
            throw refusal(group, "is damaged (" + data.durableFile(group) + " is missing)");
        }
        var original = data.directory(idOf(group));
        var copy = target.resolveSibling("copy-" + group);
        var scope = group.equals(LocalGroups.COORDINATION) ? Scope.COORDINATION : Scope.DATA;
        try (var memory = new StoreMemory(NodeRuntime.PROCESS.heapBytes())) {
            var files = GroupCopy.of(original, data.durableFile(group), copy);
            var stores = scope == Scope.DATA ? new StoreDirectory(copy, root, memory, _ -> {}) : null;
            return ReplayedGroup.write(
                    files, LocalGroups.living(scope, primitives), new Codec(primitives), stores, target, millis);
        } catch (UnsafeStorageException e) {
            var damage = String.valueOf(e.getMessage())
                    .replace("; " + RecoveryAdvice.about(copy), "")
                    .replace(copy.toString(), original.toString());
            throw refusal(group, "is damaged (" + damage + ")");
        } finally {
            SnapshotCopy.deleteAll(copy);
        }
    }

    private RefusedException refusal(String group, String reason) {
        return new RefusedException("in " + root + ", the replica of " + group + " " + reason);
    }

    private RaftGroupId idOf(String group) {
        return LocalGroups.idOf(identity.clusterId(), group);
    }
}
