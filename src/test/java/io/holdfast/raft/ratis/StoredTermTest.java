package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower fails to persist its term, as on a full disk, and the new leader retries its request. */
@Slow
@Concurrent
class StoredTermTest {

    private static final long TERM = 4;

    private BareGroup group;
    private RaftServer.Division follower;
    private ConsensusMethods methods;
    private RaftRpcRequestProto header;
    private Path obstacle;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        group = new BareGroup(directory, null);
        int port = Ports.free();
        var server = group.start(BareGroup.peer("n2", port), port, List.of());
        follower = server.getDivision(group.id());
        methods = new ConsensusMethods(server, new CandidateTieBreak(), new ElectionGate(), new RoleThreads());
        header = group.header("n1", "n2");
        var current = follower.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        obstacle = Files.createDirectories(current.resolve("raft-meta.tmp/in-the-way"));
    }

    @AfterEach
    void close() throws IOException {
        group.close();
    }

    @Test
    void noEntryIsWrittenBeforeItsTermIsStored() throws IOException {
        var append = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderTerm(TERM)
                .setLeaderCommit(-1)
                .setInitializing(true)
                .addEntries(LogEntryProto.newBuilder().setTerm(TERM).setMetadataEntry(MetadataProto.newBuilder()))
                .build();

        assertRefusedUntilTheTermIsStored(methods::appendEntries, append);

        assertThat(follower.getRaftLog().getNextIndex()).isEqualTo(1);
    }

    @Test
    void noSnapshotIsAcceptedBeforeItsTermIsStored() throws IOException {
        var chunk = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderTerm(TERM)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId("first")
                        .setTermIndex(TermIndexProto.newBuilder().setTerm(TERM).setIndex(9))
                        .addFileChunks(FileChunkProto.newBuilder().setFilename("sm/snapshot.4_9")))
                .build();

        assertRefusedUntilTheTermIsStored(methods::installSnapshot, chunk);
    }

    private <Q, A> void assertRefusedUntilTheTermIsStored(
            Function<StreamObserver<A>, StreamObserver<Q>> method, Q request) throws IOException {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(call(method, request)).failsWithin(BareGroup.TIMEOUT);
        }
        assertThat(follower.getRaftLog().getNextIndex()).isZero();

        Files.delete(obstacle);
        Files.delete(obstacle.getParent());

        assertThat(call(method, request)).succeedsWithin(BareGroup.TIMEOUT);
        assertThat(obstacle.getParent().resolveSibling("raft-meta")).content().contains("term=" + TERM);
    }

    private static <Q, A> CompletableFuture<A> call(Function<StreamObserver<A>, StreamObserver<Q>> method, Q request) {
        var reply = new CompletableFuture<A>();
        var requests = method.apply(new StreamObserver<>() {
            @Override
            public void onNext(A value) {
                reply.complete(value);
            }

            @Override
            public void onError(Throwable failure) {
                reply.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        });
        requests.onNext(request);
        return reply;
    }
}
