package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.ratis.ConsensusRequestInterceptor;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class ConsensusRequestInterceptorTest {

    private static final MethodDescriptor<AppendEntriesRequestProto, AppendEntriesReplyProto> APPEND =
            RaftServerProtocolServiceGrpc.getAppendEntriesMethod();
    private static final MethodDescriptor<RequestVoteRequestProto, RequestVoteReplyProto> VOTE =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod();

    private static final UUID LEFT = new UUID(7, 7);

    private final Set<ByteString> heldBack = ConcurrentHashMap.newKeySet();
    private final ConsensusRequestInterceptor consensusRequestInterceptor =
            new ConsensusRequestInterceptor("n1.2", heldBack::contains);
    private final List<String> heard = Collections.synchronizedList(new ArrayList<>());

    @Test
    void requestsForThisNodeAreAccepted() {
        var call = new RecordedCall<>(APPEND);
        var append = listen(call, new CountDownLatch(0));

        append.onMessage(append("n1.2", "g"));
        append.onHalfClose();

        assertThat(heard).containsExactly("append", "half-close");
        assertThat(call.closed).isNull();
    }

    @Test
    void requestsForAnotherNodeAreRefusedAndTheCallIsClosed() {
        var call = new RecordedCall<>(APPEND);
        var append = listen(call, new CountDownLatch(0));

        append.onMessage(append("n1", "g"));
        append.onMessage(append("n1.2", "g"));
        append.onHalfClose();

        assertThat(heard).isEmpty();
        assertThat(call.closed).isNotNull();
        assertThat(call.closed.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(call.closed.getDescription()).isEqualTo("this is n1.2, not n1");
    }

    @Test
    void aVoteWaitsForTheCurrentAppendOfItsGroup() throws InterruptedException {
        var slow = new CountDownLatch(1);
        var append = listen(new RecordedCall<>(APPEND), slow);
        var vote = listen(new RecordedCall<>(VOTE), new CountDownLatch(0));
        var other = listen(new RecordedCall<>(VOTE), new CountDownLatch(0));

        var appending = Thread.startVirtualThread(() -> append.onMessage(append("n1.2", "g")));
        Eventually.until(() -> heard.contains("append"), "the append to begin");
        var voting = Thread.startVirtualThread(() -> vote.onMessage(vote("g")));
        other.onMessage(vote("h"));
        Eventually.until(() -> voting.getState() == Thread.State.WAITING, "the vote to wait");

        assertThat(heard).containsExactly("append", "vote");
        slow.countDown();
        assertThat(appending.join(Duration.ofSeconds(10))).isTrue();
        assertThat(voting.join(Duration.ofSeconds(10))).isTrue();
        assertThat(heard).containsExactly("append", "vote", "vote");
    }

    @Test
    void replicaThatHangsHoldsABoundedNumberOfThreads() {
        var hung = new CountDownLatch(1);
        Thread.startVirtualThread(() -> listen(new RecordedCall<>(APPEND), hung).onMessage(append("n1.2", "g")));
        Eventually.until(() -> heard.contains("append"), "the append to begin");
        for (int retry = 0; retry < 16; retry++) {
            var waiter = Thread.startVirtualThread(
                    () -> listen(new RecordedCall<>(VOTE), hung).onMessage(vote("g")));
            Eventually.until(() -> waiter.getState() == Thread.State.WAITING, "the vote to wait");
        }
        var call = new RecordedCall<>(VOTE);

        listen(call, hung).onMessage(vote("g"));
        hung.countDown();

        assertThat(call.closed.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    /** A Ratis peer starts voting as soon as it receives an append that does not mark it as catching up. */
    @Test
    void aRejoinedPeerCountsAsCatchingUpUntilItHasEnoughOfTheLog() {
        var append = listen(new RecordedCall<>(APPEND), new CountDownLatch(0));
        heldBack.add(bytes(LEFT));

        append.onMessage(append("n1.2", bytes(LEFT)));
        append.onMessage(append("n1.2", bytes(new UUID(8, 8))));
        heldBack.clear();
        append.onMessage(append("n1.2", bytes(LEFT)));

        assertThat(heard).containsExactly("initial append", "append", "append");
    }

    private static ByteString bytes(UUID group) {
        return RaftGroupId.valueOf(group).toByteString();
    }

    private <Q, A> ServerCall.Listener<Q> listen(RecordedCall<Q, A> call, CountDownLatch slow) {
        return consensusRequestInterceptor.interceptCall(call, new Metadata(), (_, _) -> new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q message) {
                heard.add(
                        message instanceof AppendEntriesRequestProto append
                                ? append.getInitializing() ? "initial append" : "append"
                                : "vote");
                try {
                    assertThat(slow.await(10, TimeUnit.SECONDS)).isTrue();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }

            @Override
            public void onHalfClose() {
                heard.add("half-close");
            }
        });
    }

    private static AppendEntriesRequestProto append(String to, String group) {
        return append(to, ByteString.copyFromUtf8(group));
    }

    private static AppendEntriesRequestProto append(String to, ByteString group) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header(to, group))
                .build();
    }

    private static RequestVoteRequestProto vote(String group) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(header("n1.2", ByteString.copyFromUtf8(group)))
                .build();
    }

    private static RaftRpcRequestProto header(String to, ByteString group) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8("n2"))
                .setReplyId(ByteString.copyFromUtf8(to))
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group))
                .build();
    }
}
