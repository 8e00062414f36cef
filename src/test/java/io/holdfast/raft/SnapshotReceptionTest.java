package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.raft.peer.PeerTls;
import io.holdfast.session.SessionPrimitive;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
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
@Concurrent
class SnapshotReceptionTest {

    @TempDir
    private Path root;

    private static RaftServer.Division division(LocalCluster cluster, String node) {
        return cluster.raftNode(node).groups().getFirst().division();
    }

    private static InstallSnapshotRequestProto chunk(
            String leader, RaftServer.Division follower, String transfer, int number) {
        long term = follower.getInfo().getCurrentTerm();
        var file = FileChunkProto.newBuilder()
                .setFilename("sm/snapshot.1_1000")
                .setOffset(number)
                .setData(ByteString.copyFromUtf8("x"));
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(leader))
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

    private static boolean isAccepted(String leader, RaftServer.Division follower, String transfer, int number) {
        var call = PeerTls.NONE
                .channelTo(follower.getPeer().getAddress())
                .newCall(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), CallOptions.DEFAULT);
        try {
            ClientCalls.futureUnaryCall(call, chunk(leader, follower, transfer, number))
                    .get();
            return true;
        } catch (ExecutionException _) {
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aNewTransferDeletesEarlierPartialCopiesAndRefusesTheirChunks() throws IOException {
        try (var cluster = new LocalCluster(root, 3)
                .electingAfter(Duration.ofSeconds(1), Duration.ofSeconds(2))
                .startAll()) {
            record Reception(List<Boolean> accepted, File directory) {}

            var reception = cluster.underOneLeader(LocalCluster.COORDINATION, leader -> {
                var follower = division(cluster, cluster.others(leader).getFirst());
                return new Reception(
                        List.of(
                                isAccepted(leader, follower, "first", 0),
                                isAccepted(leader, follower, "second", 0),
                                isAccepted(leader, follower, "third", 0),
                                isAccepted(leader, follower, "second", 1),
                                isAccepted(leader, follower, "third", 1)),
                        follower.getRaftStorage().getStorageDir().getTmpDir());
            });

            assertThat(reception.accepted()).containsExactly(true, true, true, false, true);
            assertThat(reception.directory().list()).containsExactly("snapshot-third");
        }
    }

    @Test
    void followerWithAStuckElectionTimerEventuallyStartsAnElection() throws IOException {
        try (var cluster = new LocalCluster(root, 3)
                .electingAfter(Duration.ofMillis(500), Duration.ofSeconds(1))
                .startAll()) {
            record Refusal(String leader, String follower, Throwable failure) {}

            var refusal = cluster.underOneLeader(LocalCluster.COORDINATION, leader -> {
                var name = cluster.others(leader).getFirst();
                var follower = division(cluster, name);
                cluster.node(name).read(SessionPrimitive.SESSIONS, (sessions, _) -> sessions.count());
                // Bypass the transport, which would reject the chunk. Ratis then considers the operation in progress
                // forever.
                var late = chunk(leader, follower, "late", 5);
                return new Refusal(
                        leader,
                        name,
                        catchThrowable(() -> follower.getRaftServer().installSnapshot(late)));
            });
            assertThat(refusal.failure()).isInstanceOf(IOException.class);
            var stuck = division(cluster, refusal.follower());

            cluster.stop(cluster.others(refusal.leader()).getLast());
            cluster.stop(refusal.leader());

            Eventually.until(
                    () -> stuck.getInfo().isCandidate(),
                    () -> "still " + stuck.getInfo().getCurrentRole());
        }
    }
}
