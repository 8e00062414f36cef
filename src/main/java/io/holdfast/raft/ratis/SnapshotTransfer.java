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

/**
 * Sends one snapshot to a follower, over its own connection. Only a few chunks are in memory at a time. A chunk can
 * take longer than the election timeout, so heartbeats continue during the transfer.
 */
final class SnapshotTransfer extends ClientCall.Listener<InstallSnapshotReplyProto> {

    /** Callbacks to the appender during a transfer, called on the appender's thread. */
    interface Callbacks {

        /** Sends a heartbeat if one is due; called at least every {@value #POLL_MILLIS} ms while a reply is awaited. */
        void keepAlive() throws IOException;

        /** The follower has stored another chunk. */
        void progressed();
    }

    static final int UNANSWERED_MAX = 8;
    static final long REPLY_SECONDS = 30;
    private static final long POLL_MILLIS = 50;

    private final LogAppender appender;
    private final Callbacks companion;

    /** The replies, followed by the call's final status. */
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

    private SnapshotTransfer(LogAppender appender, Callbacks companion) {
        this.companion = companion;
        this.appender = appender;
    }

    /**
     * Returns when the follower has the snapshot, or a later state.
     *
     * @throws IOException if the transfer fails
     */
    static void run(
            LogAppender appender, Callbacks companion, Channel channel, Iterable<InstallSnapshotRequestProto> chunks)
            throws IOException, InterruptedException {
        var transfer = new SnapshotTransfer(appender, companion);
        var call = channel.newCall(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), CallOptions.DEFAULT);
        call.start(transfer, new Metadata());
        try {
            call.request(Integer.MAX_VALUE);
            transfer.send(call, chunks);
        } finally {
            call.cancel("the snapshot transfer has ended", null);
        }
    }

    private void send(ClientCall<InstallSnapshotRequestProto, ?> call, Iterable<InstallSnapshotRequestProto> chunks)
            throws IOException, InterruptedException {
        int unanswered = 0;
        for (var chunk : chunks) {
            // Checked after the chunk was built with the server's current term: this node may already be a follower in
            // that term.
            if (!appender.isRunning()) {
                throw new IOException("this node is no longer the leader");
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
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(REPLY_SECONDS);
        Object next = null;
        while (next == null && appender.isRunning() && System.nanoTime() - deadline < 0) {
            companion.keepAlive();
            next = received.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        if (!(next instanceof InstallSnapshotReplyProto reply)) {
            throw new IOException(
                    next == null ? "timed out waiting for the follower's reply" : "the call ended: " + next);
        }
        switch (reply.getResult()) {
            case SUCCESS, ALREADY_INSTALLED -> companion.progressed();
            case NOT_LEADER -> {
                appender.onFollowerTerm(reply.getTerm());
                throw new IOException("the follower is in term " + reply.getTerm());
            }
            default -> throw new IOException("the follower replied " + reply.getResult());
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
