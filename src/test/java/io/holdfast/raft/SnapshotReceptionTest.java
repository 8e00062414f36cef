package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.holdfast.raft.peer.PeerTls;
import io.holdfast.session.SessionPrimitive;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Aborted snapshot transfers leave no files behind and do not disable the follower's election timeout. */
@Timeout(120)
@Slow
class SnapshotReceptionTest {

    @TempDir
    private Path root;

    private static RaftServer.Division division(LocalCluster cluster, String node) {
        return cluster.raftNode(node).groups().getFirst().division();
    }

    private static InstallSnapshotRequestProto chunk(RaftServer.Division follower, String transfer, int number) {
        long term = follower.getInfo().getCurrentTerm();
        var file = FileChunkProto.newBuilder()
                .setFilename("sm/snapshot.1_1000")
                .setOffset(number)
                .setData(ByteString.copyFromUtf8("x"));
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(follower.getInfo().getLeaderId().toByteString())
                        .setReplyId(follower.getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(follower.getGroup().getGroupId().toByteString())))
                .setLeaderTerm(term)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId(transfer)
                        .setRequestIndex(number)
                        .setTermIndex(TermIndexProto.newBuilder().setTerm(term).setIndex(1_000))
                        .addFileChunks(file))
                .build();
    }

    private static CompletableFuture<InstallSnapshotReplyProto> send(
            RaftServer.Division follower, String transfer, int number) {
        var call = PeerTls.NONE
                .channelTo(follower.getPeer().getAddress())
                .newCall(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), CallOptions.DEFAULT);
        var reply = ClientCalls.futureUnaryCall(call, chunk(follower, transfer, number));
        return CompletableFuture.supplyAsync(() -> {
            try {
                return reply.get();
            } catch (ExecutionException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    @Test
    void aNewTransferDeletesEarlierPartialCopiesAndRefusesTheirChunks() throws IOException {
        try (var cluster = new LocalCluster(root, 3)
                .electingAfter(Duration.ofSeconds(1), Duration.ofSeconds(2))
                .startAll()) {
            var follower = division(cluster, cluster.followers().getFirst());

            for (var transfer : List.of("first", "second", "third")) {
                assertThat(send(follower, transfer, 0)).succeedsWithin(Duration.ofSeconds(30));
            }

            assertThat(send(follower, "second", 1)).failsWithin(Duration.ofSeconds(30));
            assertThat(send(follower, "third", 1)).succeedsWithin(Duration.ofSeconds(30));
            assertThat(follower.getRaftStorage().getStorageDir().getTmpDir().list())
                    .containsExactly("snapshot-third");
        }
    }

    @Test
    void followerWithAStuckElectionTimerEventuallyStartsAnElection() throws IOException {
        try (var cluster = new LocalCluster(root, 3)
                .electingAfter(Duration.ofMillis(500), Duration.ofSeconds(1))
                .startAll()) {
            var followers = cluster.followers();
            var leader = cluster.awaitLeader();
            var stuck = division(cluster, followers.getFirst());
            cluster.node(followers.getFirst()).read(SessionPrimitive.SESSIONS, (sessions, _) -> sessions.count());
            // Bypass the transport, which would reject the chunk. Ratis then considers the operation in progress
            // forever.
            assertThatIOException().isThrownBy(() -> stuck.getRaftServer().installSnapshot(chunk(stuck, "late", 5)));

            cluster.stop(followers.getLast());
            cluster.stop(leader);

            Eventually.until(
                    () -> stuck.getInfo().isCandidate(),
                    () -> "still " + stuck.getInfo().getCurrentRole());
        }
    }
}
