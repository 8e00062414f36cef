package io.holdfast.raft;

import io.holdfast.archive.ArchiveDescription;
import io.holdfast.archive.ArchiveWriter;
import io.holdfast.cluster.ClusterBackup;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.WallClock;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.disk.SnapshotCopy;
import io.holdfast.disk.StoreFile;
import io.holdfast.raft.backup.BackupPace;
import io.holdfast.raft.backup.CopyRenewal;
import io.holdfast.raft.backup.SnapshotCopies;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.SnapshotCopied;
import io.holdfast.session.SessionCommand.AdvanceSequence;
import io.holdfast.wire.Codec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes backups of the whole cluster from snapshots of all groups. A snapshot is copied by a node that has the group,
 * and read from there part by part.
 *
 * <p>The coordination group is copied last. Anything that the other groups refer to, such as the definition of a
 * queue, was committed there earlier, so it is in the backup.
 */
final class SnapshotBackup implements ClusterBackup {

    private static final long READ_MILLIS = 30_000;
    private static final long DROP_MILLIS = 1_000;
    private static final long NO_OP_MILLIS = 5_000;

    /** Sends a request to a node; null means the local node. */
    private interface Nodes {

        PeerResponse ask(@Nullable ClusterNode node, PeerRequest request, long timeoutMillis);
    }

    /** The copied snapshot of a group, and the node that has it; null means the local node. */
    private record CopiedGroup(String group, @Nullable ClusterNode node, SnapshotCopied copied) {}

    private final String cluster;
    private final String self;
    private final InstantSource clock;
    private final Supplier<String> clusterId;
    private final LocalGroups localGroups;
    private final RoutedDataGroups dataGroups;
    private final Supplier<@Nullable ClusterNode> coordinationLeader;
    private final Nodes nodes;
    private final PeerRequest noOp;

    /**
     * @param own answers the requests to this node
     */
    SnapshotBackup(
            NodeSetup setup,
            Supplier<String> clusterId,
            LocalGroups localGroups,
            RoutedDataGroups dataGroups,
            Supplier<@Nullable ClusterNode> coordinationLeader,
            PeerClients peerClients,
            Function<PeerRequest, PeerResponse> own) {
        this.cluster = setup.cluster().name();
        this.self = setup.members().self().node();
        this.clock = setup.runtime().clock();
        this.clusterId = clusterId;
        this.localGroups = localGroups;
        this.dataGroups = dataGroups;
        this.coordinationLeader = coordinationLeader;
        var encoded = new Codec(setup.primitives()).encodeRequest(Request.unkeyed(new AdvanceSequence(0)));
        this.noOp = new PeerRequest.Propose(LocalGroups.COORDINATION, new Payload(encoded), true, Payload.NONE);
        this.nodes = (node, request, timeoutMillis) -> node == null
                ? own.apply(request)
                : peerClients
                        .ask(node.address(), request, timeoutMillis)
                        .exceptionally(failure -> new PeerResponse.Declined(String.valueOf(failure.getMessage())))
                        .join();
    }

    @Override
    public Archive take(WallClock wallClock) {
        var names = LocalGroups.names(dataGroups.count()).reversed();
        var copies = new ArrayList<CopiedGroup>();
        try {
            names.forEach(name -> copies.add(copy(name)));
        } catch (RuntimeException e) {
            drop(copies);
            throw e;
        }
        var taken = now(wallClock).truncatedTo(ChronoUnit.SECONDS);
        var description = new ArchiveDescription(
                ArchiveDescription.FORMAT, cluster, clusterId.get(), taken.toString(), names.size() - 1);
        return new Archive() {
            @Override
            public void writeTo(OutputStream out, Map<String, ?> inventory) throws IOException {
                var archive = new ArchiveWriter(out, description, inventory);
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

    /** A slow peer must not fail the backup. */
    private Instant now(WallClock wallClock) {
        try {
            return Instant.ofEpochMilli(wallClock.millis());
        } catch (ClusterException _) {
            return clock.instant();
        }
    }

    /** The node that provides the snapshot: null for this one, if its replica is in service, or else the leader. */
    private @Nullable ClusterNode source(String group) {
        int number = LocalGroups.numberOf(group);
        // An entry gives the snapshot the current time. A data group that was never used has no snapshot without one.
        var leader =
                number < 0 ? advanceCoordination() : dataGroups.group(number).commitNoOp();
        var local = localGroups.named(group);
        if (local != null && local.isInService()) {
            return null;
        }
        if (leader == null) {
            throw new NoLeaderException("no known node has a replica of " + group);
        }
        return leader;
    }

    /** Returns the leader. If it does not append the entry, the snapshot lacks at most a minute of idle time. */
    private @Nullable ClusterNode advanceCoordination() {
        var leader = coordinationLeader.get();
        if (leader != null) {
            nodes.ask(leader.node().equals(self) ? null : leader, noOp, NO_OP_MILLIS);
        }
        return leader;
    }

    private CopiedGroup copy(String group) {
        var node = source(group);
        var answer = nodes.ask(node, new PeerRequest.CopySnapshot(group), SnapshotCopies.TIMEOUT.toMillis());
        if (answer instanceof SnapshotCopied copied) {
            return new CopiedGroup(group, node, copied);
        }
        throw new NoLeaderException("cannot get a snapshot of " + group + (node == null ? "" : " from " + node.node())
                + (answer instanceof PeerResponse.Declined declined ? ": " + declined.reason() : ""));
    }

    /** Sends an empty read, so that a copy that has not been read yet is not discarded as abandoned. */
    private void renew(CopiedGroup copy) {
        var end = new PeerRequest.ReadSnapshot(copy.copied().copy(), SnapshotCopy.SNAPSHOT, Long.MAX_VALUE);
        nodes.ask(copy.node(), end, READ_MILLIS);
    }

    private void drop(List<CopiedGroup> copies) {
        copies.forEach(copy -> nodes.ask(
                copy.node(), new PeerRequest.DropSnapshot(copy.copied().copy()), DROP_MILLIS));
    }

    /** Reads a file in chunks, keeping only one chunk in memory. */
    private final class PartStream implements Enumeration<InputStream> {

        private final CopiedGroup copy;
        private final StoreFile file;
        private final CopyRenewal renewal;
        private final BackupPace pace;
        private long position;

        private PartStream(CopiedGroup copy, StoreFile file, CopyRenewal renewal, BackupPace pace) {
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
            var request = new PeerRequest.ReadSnapshot(copy.copied().copy(), file.name(), position);
            var answer = nodes.ask(copy.node(), request, READ_MILLIS);
            if (answer instanceof PeerResponse.SnapshotBytes part
                    && !part.bytes().isEmpty()) {
                var bytes = part.bytes().bytes();
                position += bytes.length;
                pace.await(bytes.length);
                return new ByteArrayInputStream(bytes);
            }
            throw new NoLeaderException(
                    "the backup failed while reading " + file.name() + " of " + copy.group() + ": " + answer);
        }
    }
}
