package io.holdfast.raft.ratis;

import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Sends one snapshot to a follower, over a connection of its own. Only a few chunks are in memory at a time. */
final class SnapshotTransfer extends ClientCall.Listener<InstallSnapshotReplyProto> {

    private static final int UNANSWERED_MAX = 3;
    private static final long REPLY_SECONDS = 12;

    private final LogAppender appender;

    /** Replies, and last of all the status with which the call has ended. */
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

    private SnapshotTransfer(LogAppender appender) {
        this.appender = appender;
    }

    /**
     * Returns when the follower has the snapshot, or a later state.
     *
     * @throws IOException if it has not
     */
    static void run(LogAppender appender, Channel channel, Iterable<InstallSnapshotRequestProto> chunks)
            throws IOException, InterruptedException {
        var transfer = new SnapshotTransfer(appender);
        var call = channel.newCall(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), CallOptions.DEFAULT);
        call.start(transfer, new Metadata());
        try {
            call.request(Integer.MAX_VALUE);
            transfer.send(call, chunks);
        } finally {
            call.cancel("the transfer is over", null);
        }
    }

    private void send(ClientCall<InstallSnapshotRequestProto, ?> call, Iterable<InstallSnapshotRequestProto> chunks)
            throws IOException, InterruptedException {
        int unanswered = 0;
        for (var chunk : chunks) {
            // After the chunk was made, which has the server's present term: it may be a follower in that.
            if (!appender.isRunning()) {
                throw new IOException("this node does not lead any more");
            }
            call.sendMessage(chunk);
            appender.getFollower().updateLastRpcSendTime(false);
            if (++unanswered == UNANSWERED_MAX) {
                awaitReply();
                unanswered--;
            }
        }
        for (; unanswered > 0; unanswered--) {
            awaitReply();
        }
    }

    private void awaitReply() throws IOException, InterruptedException {
        var next = received.poll(REPLY_SECONDS, TimeUnit.SECONDS);
        if (!(next instanceof InstallSnapshotReplyProto reply)) {
            throw new IOException(next == null ? "no reply within " + REPLY_SECONDS + " s" : "the call ended: " + next);
        }
        switch (reply.getResult()) {
            case SUCCESS, ALREADY_INSTALLED -> {}
            case NOT_LEADER -> {
                appender.onFollowerTerm(reply.getTerm());
                throw new IOException("the follower is in term " + reply.getTerm());
            }
            default -> throw new IOException("the follower replies " + reply.getResult());
        }
    }

    @Override
    public void onMessage(InstallSnapshotReplyProto reply) {
        appender.getFollower().updateLastRpcResponseTime();
        received.add(reply);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        received.add(status);
    }
}
