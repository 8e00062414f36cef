package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.ratis.DurableReplyInterceptor;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.junit.jupiter.api.Test;

class DurableReplyInterceptorTest {

    private static final ByteString GROUP = ByteString.copyFromUtf8("g");
    private static final long FORCED = 7;

    private final List<ByteString> forcedVotes = new ArrayList<>();

    @Test
    void entriesOnDiskAreAcknowledged() {
        var reply = acknowledgement(FORCED).build();

        assertThat(sent(reply)).isEqualTo(reply);
    }

    @Test
    void entriesThatAreNotOnDiskAreRequestedAgain() {
        var sent = sent(acknowledgement(FORCED + 2).build());

        assertThat(sent.getResult()).isEqualTo(AppendResult.INCONSISTENCY);
        assertThat(sent.getServerReply().getSuccess()).isFalse();
        assertThat(sent.getServerReply().getCallId()).isEqualTo(42);
        assertThat(sent.getMatchIndex()).isEqualTo(-1);
        assertThat(sent.getNextIndex()).isEqualTo(FORCED + 1);
    }

    @Test
    void aRejectionIsPassedThroughUnchanged() {
        var reply =
                acknowledgement(FORCED + 2).setResult(AppendResult.NOT_LEADER).build();

        assertThat(sent(reply)).isEqualTo(reply);
    }

    @Test
    void aVoteIsSyncedToDiskBeforeItIsGranted() {
        var vote = RequestVoteReplyProto.newBuilder()
                .setServerReply(acknowledgement(0).getServerReply())
                .build();

        assertThat(sent(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), vote))
                .isEqualTo(vote);
        assertThat(forcedVotes).containsExactly(GROUP);
    }

    private static AppendEntriesReplyProto.Builder acknowledgement(long index) {
        return AppendEntriesReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP))
                        .setCallId(42)
                        .setSuccess(true))
                .setResult(AppendResult.SUCCESS)
                .setMatchIndex(index)
                .setNextIndex(index + 1);
    }

    private AppendEntriesReplyProto sent(AppendEntriesReplyProto reply) {
        return sent(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), reply);
    }

    private <Q, A> A sent(MethodDescriptor<Q, A> method, A reply) {
        var call = new RecordedCall<>(method);
        var disk = new DurableReplyInterceptor.Disk() {
            @Override
            public long forcedIndex(ByteString group) {
                return group.equals(GROUP) ? FORCED : -1;
            }

            @Override
            public void forceVote(ByteString group) {
                assertThat(call.sent).isEmpty();
                forcedVotes.add(group);
            }
        };
        var unused = new DurableReplyInterceptor(disk).interceptCall(call, new Metadata(), (checked, _) -> {
            checked.sendMessage(reply);
            return new ServerCall.Listener<>() {};
        });
        return call.sent.getFirst();
    }
}
