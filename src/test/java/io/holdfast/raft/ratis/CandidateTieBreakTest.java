package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CandidateTieBreakTest {

    @ParameterizedTest
    @CsvSource({
        "n3, true, true, 100, 400",
        "n3, true, true, 600, 0",
        "n1, true, true, 100, 0",
        "n3, false, true, 100, 0",
        "n3, true, false, 100, 0"
    })
    void onlyAPreVotePausesAndOnlyAfterARecentGrantToAHigherId(
            String rival, boolean granted, boolean preVote, long laterMillis, long pauseMillis) {
        var tieBreak = new CandidateTieBreak();
        var reply = RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(granted))
                .build();
        tieBreak.answered(request(rival, "n2", true), reply, 0);

        assertThat(tieBreak.pause(request("n2", rival, preVote), Duration.ofMillis(250), laterMillis * 1_000_000))
                .hasMillis(pauseMillis);
    }

    private static RequestVoteRequestProto request(String from, String to, boolean preVote) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(from))
                        .setReplyId(ByteString.copyFromUtf8(to)))
                .setPreVote(preVote)
                .build();
    }
}
