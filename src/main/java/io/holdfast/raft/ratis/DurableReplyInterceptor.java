package io.holdfast.raft.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Prevents this node from acknowledging entries or granting votes that are not durable.
 *
 * <p>Ratis acknowledges entries that it is sent a second time, even if writing them has failed, and may acknowledge
 * those that replace truncated ones too early. Such a reply becomes a rejection, after which the leader sends them
 * again. And a vote is forced to disk before it is granted.
 */
public final class DurableReplyInterceptor implements ServerInterceptor {

    /** The files of this node's groups, by their ids. */
    public interface Disk {

        /** The index up to which the log is on disk; -1 if the group is not open. */
        long forcedIndex(ByteString group);

        /** Returns when term and vote are on disk, or throws. */
        void forceVote(ByteString group);
    }

    private final Disk disk;

    public DurableReplyInterceptor(Disk disk) {
        this.disk = disk;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var checked = new SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // the check keeps the type
            public void sendMessage(A message) {
                if (message instanceof RequestVoteReplyProto vote
                        && vote.getServerReply().getSuccess()) {
                    disk.forceVote(vote.getServerReply().getRaftGroupId().getId());
                }
                super.sendMessage(message instanceof AppendEntriesReplyProto reply ? (A) check(reply) : message);
            }
        };
        return next.startCall(checked, headers);
    }

    private AppendEntriesReplyProto check(AppendEntriesReplyProto reply) {
        if (reply.getResult() != AppendResult.SUCCESS || reply.getIsHearbeat()) {
            return reply;
        }
        long forced = disk.forcedIndex(reply.getServerReply().getRaftGroupId().getId());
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
