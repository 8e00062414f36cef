package io.holdfast.raft.ratis;

import io.holdfast.disk.SnapshotCleanup;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;

/**
 * Admits the chunks of one snapshot transfer at a time for each group, in order. Ratis would count a chunk out of order
 * as an operation that never ends, after which the follower has no election timeout; and it would keep the partial copy
 * of each abandoned transfer.
 */
final class SnapshotChunks {

    private record Expected(String transfer, int chunk) {}

    private final Map<RaftGroupId, Expected> expected = new ConcurrentHashMap<>();

    /** Passes the chunk to Ratis, or throws. */
    InstallSnapshotReplyProto install(RaftServer server, RaftServer.Division group, InstallSnapshotRequestProto request)
            throws IOException {
        var id = group.getGroup().getGroupId();
        var chunk = request.getSnapshotChunk();
        var arrived = new Expected(chunk.getRequestId(), chunk.getRequestIndex());
        // Ratis stores a chunk under this lock. It rejects one of an earlier term by itself.
        synchronized (group) {
            if (request.getLeaderTerm() >= group.getInfo().getCurrentTerm()) {
                if (arrived.chunk() == 0) {
                    SnapshotCleanup.removeReceived(
                            group.getRaftStorage().getStorageDir().getRoot().toPath());
                } else if (!arrived.equals(expected.get(id))) {
                    throw new IOException("chunk " + arrived.chunk() + " does not continue the current transfer");
                }
                expected.put(id, new Expected(arrived.transfer(), arrived.chunk() + 1));
            }
        }
        return server.installSnapshot(request);
    }
}
