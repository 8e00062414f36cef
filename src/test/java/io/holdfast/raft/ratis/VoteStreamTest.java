package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.peer.PeerServer;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class VoteStreamTest {

    private static final long DELAYED_TERM = 7;

    private PeerServer server;
    private VoteStream stream;

    /** Echoes each term; the reply for {@link #DELAYED_TERM} is held back until the next request. */
    private static final class Voter implements StreamObserver<RequestVoteRequestProto> {

        private final StreamObserver<RequestVoteReplyProto> replies;
        private final List<RequestVoteReplyProto> due = new ArrayList<>();

        private Voter(StreamObserver<RequestVoteReplyProto> replies) {
            this.replies = replies;
        }

        @Override
        public void onNext(RequestVoteRequestProto request) {
            due.add(RequestVoteReplyProto.newBuilder()
                    .setTerm(request.getCandidateTerm())
                    .build());
            if (request.getCandidateTerm() != DELAYED_TERM) {
                due.forEach(replies::onNext);
                due.clear();
            }
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    private void open(ServerServiceDefinition service) throws IOException {
        server = PeerServer.of(service, Ports.free());
        stream = VoteStream.open(PeerTls.NONE.channelTo("127.0.0.1:" + server.port()));
    }

    private Future<RequestVoteReplyProto> request(long term) {
        return stream.request(
                RequestVoteRequestProto.newBuilder().setCandidateTerm(term).build());
    }

    @AfterEach
    void close() {
        stream.close();
        server.stop();
    }

    @Test
    void theReplyToAnAbandonedRequestIsNotTakenForTheNext() throws Exception {
        open(VoteStream.service(Voter::new));
        var unused = request(DELAYED_TERM);

        assertThat(request(8).get().getTerm()).isEqualTo(8);
    }

    @Test
    void aRefusedStreamFailsItsRequests() throws Exception {
        open(ServerServiceDefinition.builder("holdfast.Peers").build());

        assertThat(request(1)).failsWithin(BareGroup.TIMEOUT).withThrowableOfType(ExecutionException.class);
        assertThat(stream.hasEnded()).isTrue();
    }
}
