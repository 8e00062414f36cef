package io.holdfast.raft;

import io.holdfast.backup.ArchiveDescription;
import io.holdfast.backup.ArchiveWriter;
import io.holdfast.cluster.ClusterBackup;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import io.holdfast.raft.backup.BackupPace;
import io.holdfast.raft.backup.CopyRenewal;
import io.holdfast.raft.backup.SnapshotCopies;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.SnapshotCopied;
import io.holdfast.session.SessionCommand.AdvanceSequence;
import io.holdfast.store.SnapshotCopy;
import io.holdfast.store.StoreFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Takes backups of the whole cluster from snapshots of all groups. A snapshot is copied by a node that has the group,
 * and read from there part by part.
 *
 * <p>The coordination group is copied last. What the other groups refer to, such as the definition of a queue, was
 * decided there before, so it is in the backup.
 */
final class SnapshotBackup implements ClusterBackup {

    private static final long READ_MILLIS = 30_000;
    private static final long DROP_MILLIS = 1_000;

    /** Sends a request to a node; null is this one. */
    private interface Nodes {

        PeerResponse ask(@Nullable ClusterNode node, PeerRequest question, long timeoutMillis);
    }

    /** The copied snapshot of a group, and the node that has it; null is this one. */
    private record GroupCopy(String group, @Nullable ClusterNode node, SnapshotCopied copied) {}

    private final RaftNode raftNode;
    private final String cluster;
    private final Nodes nodes;

    /** @param own answers the requests to this node */
    SnapshotBackup(
            RaftNode raftNode, String cluster, PeerClients peerClients, Function<PeerRequest, PeerResponse> own) {
        this.raftNode = raftNode;
        this.cluster = cluster;
        this.nodes = (node, question, timeoutMillis) -> node == null
                ? own.apply(question)
                : peerClients
                        .ask(node.address(), question, timeoutMillis)
                        .exceptionally(failure -> new PeerResponse.Declined(reason(failure)))
                        .join();
    }

    private static String reason(Throwable failure) {
        return failure instanceof PeerClients.NoAnswerException
                ? "it runs an earlier version, which cannot be asked for a backup"
                : String.valueOf(failure.getMessage());
    }

    @Override
    public Archive take() {
        var taken = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        var names = raftNode.views().stream().map(view -> view.group()).toList().reversed();
        var copies = new ArrayList<GroupCopy>();
        try {
            names.forEach(name -> copies.add(copy(name)));
        } catch (RuntimeException e) {
            drop(copies);
            throw e;
        }
        var description = new ArchiveDescription(
                ArchiveDescription.FORMAT, cluster, raftNode.clusterId(), taken.toString(), names.size() - 1);
        return new Archive() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                var archive = new ArchiveWriter(out, description);
                var renewal = new CopyRenewal(() -> copies.forEach(SnapshotBackup.this::renew));
                var pace = new BackupPace();
                for (var copy : copies.reversed()) {
                    for (var file : copy.copied().files()) {
                        var parts = new PartStream(copy, file, renewal, pace);
                        archive.add(copy.group() + "/" + file.name(), file.bytes(), parts.whole());
                    }
                }
                archive.finish();
            }

            @Override
            public void close() {
                drop(copies);
            }
        };
    }

    private GroupCopy copy(String group) {
        int number = LocalGroups.numberOf(group);
        if (number >= 0) {
            // Changes nothing, but a group that nobody has used yet has nothing to take a snapshot of.
            raftNode.ports().group(number).submit(new Request(null, 0, null, new AdvanceSequence(0)));
        }
        var local = raftNode.groups().stream()
                .filter(one -> one.name().equals(group) && one.isOpen() && one.isMember())
                .findFirst();
        var node = local.isPresent()
                ? null
                : raftNode.clusterMembership().leaderHints().leader(group);
        if (local.isEmpty() && node == null) {
            throw new NoLeaderException("no node is known that has " + group);
        }
        var answer = nodes.ask(node, new PeerRequest.CopySnapshot(group), SnapshotCopies.PATIENCE.toMillis());
        if (answer instanceof SnapshotCopied copied) {
            return new GroupCopy(group, node, copied);
        }
        throw new NoLeaderException("no snapshot of " + group + (node == null ? "" : " from " + node.node())
                + (answer instanceof PeerResponse.Declined declined ? ": " + declined.reason() : ""));
    }

    /** Reads nothing, so that a copy whose turn is still to come is not taken for abandoned. */
    private void renew(GroupCopy copy) {
        var end = new PeerRequest.ReadSnapshot(copy.copied().copy(), SnapshotCopy.SNAPSHOT, Long.MAX_VALUE);
        nodes.ask(copy.node(), end, READ_MILLIS);
    }

    private void drop(List<GroupCopy> copies) {
        copies.forEach(copy -> nodes.ask(
                copy.node(), new PeerRequest.DropSnapshot(copy.copied().copy()), DROP_MILLIS));
    }

    /** The parts of a file, one in memory at a time. */
    private final class PartStream implements Enumeration<InputStream> {

        private final GroupCopy copy;
        private final StoreFile file;
        private final CopyRenewal renewal;
        private final BackupPace pace;
        private long position;

        private PartStream(GroupCopy copy, StoreFile file, CopyRenewal renewal, BackupPace pace) {
            this.copy = copy;
            this.file = file;
            this.renewal = renewal;
            this.pace = pace;
        }

        private InputStream whole() {
            return new SequenceInputStream(this);
        }

        @Override
        public boolean hasMoreElements() {
            return position < file.bytes();
        }

        @Override
        public InputStream nextElement() {
            renewal.renewIfDue();
            var question = new PeerRequest.ReadSnapshot(copy.copied().copy(), file.name(), position);
            var answer = nodes.ask(copy.node(), question, READ_MILLIS);
            if (answer instanceof PeerResponse.SnapshotBytes part
                    && !part.bytes().isEmpty()) {
                var bytes = part.bytes().bytes();
                position += bytes.length;
                pace.await(bytes.length);
                return new ByteArrayInputStream(bytes);
            }
            throw new NoLeaderException(
                    "the backup breaks off in " + file.name() + " of " + copy.group() + ": " + answer);
        }
    }
}
