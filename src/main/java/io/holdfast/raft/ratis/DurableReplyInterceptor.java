package io.holdfast.raft.ratis;

import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Keeps a follower from acknowledging entries that are not on its disk. Ratis does that for entries that it is sent a
 * second time, even if writing them has failed, and for those that replace truncated ones. Such a reply becomes a
 * rejection, after which the leader sends the entries again.
 */
public final class DurableReplyInterceptor implements ServerInterceptor {

    private final ToLongFunction<ByteString> forcedIndex;

    /** @param forcedIndex up to which index the log of the group with this id is on disk */
    public DurableReplyInterceptor(ToLongFunction<ByteString> forcedIndex) {
        this.forcedIndex = forcedIndex;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var checked = new SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // the check keeps the type
            public void sendMessage(A message) {
                super.sendMessage(message instanceof AppendEntriesReplyProto reply ? (A) check(reply) : message);
            }
        };
        return next.startCall(checked, headers);
    }

    private AppendEntriesReplyProto check(AppendEntriesReplyProto reply) {
        if (reply.getResult() != AppendResult.SUCCESS || reply.getIsHearbeat()) {
            return reply;
        }
        long forced =
                forcedIndex.applyAsLong(reply.getServerReply().getRaftGroupId().getId());
        if (reply.getMatchIndex() <= forced) {
            return reply;
        }
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .setResult(AppendResult.INCONSISTENCY)
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .setNextIndex(Math.max(forced, reply.getFollowerCommit()) + 1)
                .build();
    }
}
