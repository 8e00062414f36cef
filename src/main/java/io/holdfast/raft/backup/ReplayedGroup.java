package io.holdfast.raft.backup;

import io.holdfast.cluster.EventFeed;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Primitive;
import io.holdfast.disk.GroupCopy;
import io.holdfast.disk.RocksStorage;
import io.holdfast.disk.SnapshotCopy;
import io.holdfast.disk.SnapshotFile;
import io.holdfast.disk.SnapshotHeader;
import io.holdfast.disk.StoreDirectory;
import io.holdfast.disk.StoreFile;
import io.holdfast.disk.StoreFiles;
import io.holdfast.disk.UnsafeStorageException;
import io.holdfast.raft.backup.DiskBackup.FailedEntry;
import io.holdfast.raft.log.EntryChecksum;
import io.holdfast.raft.storage.GroupStorage;
import io.holdfast.raft.storage.ReplicaSnapshots;
import io.holdfast.raft.storage.SnapshotStorage;
import io.holdfast.replica.Replica;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * The state of a stopped replica after replaying its entire log. The commit index is not on disk, so entries that were
 * never committed are applied too; this is safe because they were never reported to a client as failed. If an entry
 * throws, the state is that before this entry.
 */
final class ReplayedGroup {

    /** The last entry that was applied, and the next one if it throws. */
    record End(TermIndex last, @Nullable FailedEntry failed) {}

    private final Codec codec;
    private final Replica replica;
    private final long endIndex;
    private TermIndex last = TermIndex.valueOf(1, -1);
    private @Nullable FailedEntry failed;

    private ReplayedGroup(Codec codec, Replica replica, long endIndex) {
        this.codec = codec;
        this.replica = replica;
        this.endIndex = endIndex;
    }

    /**
     * Writes a snapshot of that state, in the layout of a backup.
     *
     * @param stores where the database is built; null if the group has none
     * @param target an empty directory
     * @param millis the group's time in the snapshot, unless its last entry is later
     */
    static End write(
            GroupCopy group,
            List<Primitive<?, ?>> primitives,
            Codec codec,
            @Nullable StoreDirectory stores,
            Path target,
            long millis)
            throws IOException {
        var snapshot = group.snapshot();
        FailedEntry failed = null;
        while (true) {
            try (var opened = stores == null ? null : stores.open(snapshot)) {
                var replica = new Replica(primitives, codec, GroupStorage.of(opened));
                var replayed = new ReplayedGroup(codec, replica, failed == null ? Long.MAX_VALUE : failed.index());
                if (snapshot != null) {
                    replayed.last = new ReplicaSnapshots(
                                    codec, new SnapshotStorage(false), () -> EventFeed.EventId.START)
                            .read(snapshot, replica)
                            .at();
                }
                group.readLog(replayed::apply);
                if (replayed.failed == null) {
                    replayed.save(opened, target, millis);
                    return new End(replayed.last, failed);
                }
                // The entry may be half applied, so the replay is repeated without it.
                failed = replayed.failed;
            }
        }
    }

    private void apply(LogEntryProto logged) {
        if (failed != null) {
            failed = new FailedEntry(failed.index(), failed.cause(), failed.laterEntries() + 1);
            return;
        }
        if (logged.getIndex() <= last.getIndex() || logged.getIndex() >= endIndex) {
            return;
        }
        if (EntryChecksum.of(logged) == EntryChecksum.INVALID) {
            throw new UnsafeStorageException(
                    "entry " + logged.getIndex() + " does not match the checksum of its proposer");
        }
        try {
            if (logged.hasStateMachineLogEntry()) {
                replica.apply(codec.decode(
                        logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
            }
            last = TermIndex.valueOf(logged);
        } catch (UncheckedIOException e) {
            // The disk has failed, not the entry.
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            failed = new FailedEntry(logged.getIndex(), e.toString(), 0);
        }
    }

    private void save(@Nullable RocksStorage opened, Path target, long millis) {
        List<StoreFile> files = List.of();
        if (opened != null) {
            opened.freeze();
            opened.writeTo(target.resolve(SnapshotCopy.STORES));
            files = StoreFiles.list(target.resolve(SnapshotCopy.STORES));
        }
        var header = new SnapshotHeader(
                SnapshotFile.FORMAT,
                Math.max(0, last.getIndex()),
                last.getTerm(),
                replica.last().sequence(),
                FeatureBound.FIRST,
                Math.max(replica.last().millis(), millis));
        SnapshotFile.write(
                target.resolve(SnapshotCopy.SNAPSHOT),
                header,
                files,
                sections -> replica.save(
                        (number, version) -> codec.rowSink(sections.section(number, version), sections::needs)));
    }
}
