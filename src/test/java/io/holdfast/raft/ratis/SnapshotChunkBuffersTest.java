package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class SnapshotChunkBuffersTest {

    private static final int UNANSWERED = 8;

    @Test
    void aChunkIsWholeUntilItIsAnsweredAndTakesNoMemoryAfterwards() {
        var sent = new ArrayList<InstallSnapshotRequestProto>();
        var original = IntStream.range(0, 40)
                .mapToObj(SnapshotChunkBuffersTest::request)
                .toList();

        for (var request : new SnapshotChunkBuffers(original, UNANSWERED)) {
            sent.add(request);
            int newest = sent.size() - 1;
            for (int i = Math.max(0, newest - UNANSWERED); i <= newest; i++) {
                assertThat(sent.get(i)).isEqualTo(original.get(i));
            }
            if (newest > UNANSWERED) {
                assertThat(data(sent.get(newest - UNANSWERED - 1)))
                        .startsWith(data(request).substring(0, 5));
            }
        }

        assertThat(sent).hasSameSizeAs(original);
    }

    private static InstallSnapshotRequestProto request(int index) {
        var chunk = FileChunkProto.newBuilder()
                .setFilename("file")
                .setData(ByteString.copyFromUtf8("%05d".formatted(index).repeat(index % 3 + 1)))
                .build();
        return InstallSnapshotRequestProto.newBuilder()
                .setLeaderTerm(7)
                .setSnapshotChunk(
                        SnapshotChunkProto.newBuilder().setRequestIndex(index).addAllFileChunks(List.of(chunk)))
                .build();
    }

    private static String data(InstallSnapshotRequestProto request) {
        return request.getSnapshotChunk().getFileChunks(0).getData().toStringUtf8();
    }
}
