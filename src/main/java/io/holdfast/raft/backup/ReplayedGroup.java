package io.holdfast.raft.backup;

import io.holdfast.cluster.EventFeed;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Primitive;
import io.holdfast.raft.log.EntryChecksum;
import io.holdfast.raft.storage.GroupStorage;
import io.holdfast.raft.storage.ReplicaSnapshots;
import io.holdfast.raft.storage.SnapshotStorage;
import io.holdfast.replica.Replica;
import io.holdfast.store.GroupCopy;
import io.holdfast.store.RocksStorage;
import io.holdfast.store.SnapshotCopy;
import io.holdfast.store.SnapshotFile;
import io.holdfast.store.SnapshotHeader;
import io.holdfast.store.StoreDirectory;
import io.holdfast.store.StoreFile;
import io.holdfast.store.StoreFiles;
import io.holdfast.store.UnsafeStorageException;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * The state of a stopped replica after replaying its entire log. The commit index is not on disk, so entries that were
 * never committed are applied too; this is safe because they were never reported to a client as failed.
 */
final class ReplayedGroup {

    private final Codec codec;
    private final Replica replica;
    private TermIndex last = TermIndex.valueOf(1, -1);

    private ReplayedGroup(Codec codec, Replica replica) {
        this.codec = codec;
        this.replica = replica;
    }

    /**
     * Writes a snapshot of that state, in the layout of a backup.
     *
     * @param stores where the database is built; null if the group has none
     * @param target an empty directory
     * @return the term and index of the last entry
     */
    static TermIndex write(
            GroupCopy group,
            List<Primitive<?, ?>> primitives,
            Codec codec,
            @Nullable StoreDirectory stores,
            Path target)
            throws IOException {
        var snapshot = group.snapshot();
        try (var opened = stores == null ? null : stores.open(snapshot)) {
            var replayed = new ReplayedGroup(codec, new Replica(primitives, codec, GroupStorage.of(opened)));
            if (snapshot != null) {
                replayed.last = new ReplicaSnapshots(codec, new SnapshotStorage(false), () -> EventFeed.EventId.START)
                        .read(snapshot, replayed.replica)
                        .at();
            }
            group.readLog(replayed::apply);
            replayed.save(opened, target);
            return replayed.last;
        }
    }

    private void apply(ByteBuffer message) {
        LogEntryProto logged;
        try {
            logged = LogEntryProto.parseFrom(message);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException("the log entry after index " + last.getIndex() + " cannot be read", e);
        }
        if (logged.getIndex() <= last.getIndex()) {
            return;
        }
        if (EntryChecksum.of(logged) == EntryChecksum.INVALID) {
            throw new UnsafeStorageException(
                    "entry " + logged.getIndex() + " does not match the checksum of its proposer");
        }
        if (logged.hasStateMachineLogEntry()) {
            replica.apply(
                    codec.decode(logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
        }
        last = TermIndex.valueOf(logged);
    }

    private void save(@Nullable RocksStorage opened, Path target) {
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
                replica.last().millis());
        SnapshotFile.write(
                target.resolve(SnapshotCopy.SNAPSHOT),
                header,
                files,
                sections -> replica.save(
                        (number, version) -> codec.rowSink(sections.section(number, version), sections::needs)));
    }
}
