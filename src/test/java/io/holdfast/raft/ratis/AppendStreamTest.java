package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.transport.DeliveryProgress;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AppendStreamTest {

    private final List<Connection> connections = new ArrayList<>();
    private final AppendStream stream = AppendStream.open(new Connections());
    private final Connection main = connections.getFirst();

    private static final class Connection extends ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto>
            implements DeliveryProgress {

        /** Each request counts as this many bytes. */
        private static final long BYTES = 1_000;

        private long delivered;
        private final List<Long> calls = new ArrayList<>();
        private Listener<AppendEntriesReplyProto> listener;
        private boolean full;
        private boolean cancelled;

        @Override
        public void start(Listener<AppendEntriesReplyProto> replies, Metadata headers) {
            listener = replies;
        }

        @Override
        public void sendMessage(AppendEntriesRequestProto request) {
            calls.add(request.getServerRequest().getCallId());
        }

        @Override
        public long sentBytes() {
            return BYTES * calls.size();
        }

        @Override
        public long deliveredBytes() {
            return delivered;
        }

        @Override
        public boolean isReady() {
            return !full;
        }

        @Override
        public void cancel(String message, Throwable cause) {
            cancelled = true;
        }

        @Override
        public void request(int count) {}

        @Override
        public void halfClose() {}
    }

    private final class Connections extends Channel {

        @Override
        @SuppressWarnings("unchecked") // the only method called is append
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            connections.add(new Connection());
            return (ClientCall<Q, A>) connections.getLast();
        }

        @Override
        public String authority() {
            return "n2";
        }
    }

    private static final class NoOpListener implements AppendStream.Listener {

        @Override
        public void replied(AppendStream from, AppendEntriesReplyProto reply) {}

        @Override
        public void ready() {}

        @Override
        public void broke(AppendStream broken, Status status) {}
    }

    private static AppendEntriesRequestProto.Builder heartbeat(long call) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setCallId(call));
    }

    /** The append's entry has the index 100 + call. */
    private static AppendEntriesRequestProto append(long call) {
        return heartbeat(call)
                .addEntries(LogEntryProto.newBuilder().setIndex(100 + call))
                .build();
    }

    @BeforeEach
    void open() {
        stream.begin(new NoOpListener(), heartbeat(0).build());
        assertThat(stream.takesEntries()).as("before the follower has answered").isFalse();
        main.listener.onMessage(AppendEntriesReplyProto.getDefaultInstance());
    }

    @Test
    void appendsInFlightAreLimitedAndRepliesCanArriveInAnyOrder() {
        for (int call = 1; call <= AppendStream.UNANSWERED_MAX; call++) {
            assertThat(stream.takesEntries()).isTrue();
            stream.send(append(call), 0);
        }
        assertThat(stream.takesEntries()).isFalse();

        assertThat(stream.answered(2)).isEqualTo(102);
        assertThat(stream.answered(2)).isEqualTo(RaftLog.INVALID_LOG_INDEX);
        assertThat(stream.takesEntries()).isTrue();
        assertThat(stream.firstUnanswered()).isEqualTo(101);
    }

    @Test
    void unansweredAppendIsDiscarded() {
        stream.send(append(1), 0);
        stream.send(append(2), 1);

        stream.forgetOverdue(AppendStream.UNANSWERED_NANOS);

        assertThat(stream.firstUnanswered()).isEqualTo(102);
    }

    @Test
    void heartbeatsUseASecondConnectionWhileAnAppendMakesProgress() {
        stream.send(append(1), 0);
        long now = 0;
        for (int step = 1; step <= 5; step++) {
            now += AppendStream.UNANSWERED_NANOS - 1;
            main.delivered = Connection.BYTES + step;
            assertThat(stream.forgetOverdue(now)).isTrue();
            stream.send(heartbeat(1 + step).build(), now);
        }
        assertThat(main.calls).containsExactly(0L, 1L);

        stream.forgetOverdue(now + AppendStream.UNANSWERED_NANOS);

        assertThat(stream.awaitsReplies()).as("after the bytes have stopped").isFalse();
    }

    @Test
    void unansweredAppendTimesOutDespiteLaterTraffic() {
        stream.send(append(1), 0);
        main.delivered = main.sentBytes();
        stream.forgetOverdue(0);
        main.delivered++;

        assertThat(stream.forgetOverdue(AppendStream.UNANSWERED_NANOS)).isFalse();
        assertThat(stream.awaitsReplies()).isFalse();
    }

    @Test
    void aHeartbeatOvertakesEntriesUnlessItRefersToOne() {
        stream.send(heartbeat(1).build(), 0);
        stream.send(append(2), 0);
        stream.send(heartbeat(3).build(), 0);
        stream.send(heartbeat(4).setPreviousLog(TermIndexProto.newBuilder()).build(), 0);
        stream.send(heartbeat(5).build(), 0);

        assertThat(connections)
                .extracting(connection -> connection.calls)
                .containsExactly(List.of(0L, 1L, 2L, 4L), List.of(3L, 5L));
        stream.close();
        assertThat(connections).allMatch(connection -> connection.cancelled);
    }

    @Test
    void noRequestsAreQueuedOnAFullConnection() {
        main.full = true;

        stream.send(heartbeat(1).build(), 0);

        assertThat(stream.takesEntries()).isFalse();
        assertThat(main.calls).containsExactly(0L);
    }
}
