package io.holdfast.raft.ratis;

import java.util.Iterator;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * The chunks of a snapshot that is sent to a follower, in memory that is used again. Ratis keeps each request until its
 * timeout, also after it was answered: all that was sent within 12 s would stay on the leader's heap.
 *
 * <p>Ratis sends a chunk only while fewer than {@code unanswered} are under way, and reads the next one after that. So when
 * a buffer's turn comes again, the chunk that was in it has been answered.
 */
final class SnapshotChunkBuffers implements Iterable<InstallSnapshotRequestProto> {

    private final Iterable<InstallSnapshotRequestProto> requests;
    private final int unanswered;

    SnapshotChunkBuffers(Iterable<InstallSnapshotRequestProto> requests, int unanswered) {
        this.requests = requests;
        this.unanswered = unanswered;
    }

    @Override
    public Iterator<InstallSnapshotRequestProto> iterator() {
        var source = requests.iterator();
        var buffers = new byte[unanswered + 1][0];
        return new Iterator<>() {
            private int turn;

            @Override
            public boolean hasNext() {
                return source.hasNext();
            }

            @Override
            public InstallSnapshotRequestProto next() {
                var request = source.next().toBuilder();
                for (var chunk : request.getSnapshotChunkBuilder().getFileChunksBuilderList()) {
                    chunk.setData(inBuffer(chunk));
                }
                return request.build();
            }

            private ByteString inBuffer(FileChunkProto.Builder chunk) {
                int place = turn++ % buffers.length;
                int length = chunk.getData().size();
                if (buffers[place].length < length) {
                    buffers[place] = new byte[length];
                }
                chunk.getData().copyTo(buffers[place], 0);
                return UnsafeByteOperations.unsafeWrap(buffers[place], 0, length);
            }
        };
    }
}
