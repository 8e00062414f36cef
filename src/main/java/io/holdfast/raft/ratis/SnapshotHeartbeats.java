package io.holdfast.raft.ratis;

import io.holdfast.raft.log.ReplicaStateMachine;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeats to a follower while it receives a snapshot, on their own connection. They carry neither a previous
 * entry nor a commit index, and their replies report only that the follower is alive, and its term.
 */
final class SnapshotHeartbeats implements SnapshotTransfer.Callbacks, AppendStream.Listener, AutoCloseable {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LogAppender appender;
    private final Channel channel;
    private final @Nullable ReplicaStateMachine machine;
    private volatile @Nullable AppendStream stream;
    private long sentNanos = System.nanoTime() - INTERVAL_NANOS;

    /** @param machine is notified of the progress; null if the group has another kind of state machine */
    SnapshotHeartbeats(LogAppender appender, Channel channel, @Nullable ReplicaStateMachine machine) {
        this.appender = appender;
        this.channel = channel;
        this.machine = machine;
        progressed();
    }

    @Override
    public void keepAlive() {
        long now = System.nanoTime();
        if (now - sentNanos < INTERVAL_NANOS) {
            return;
        }
        sentNanos = now;
        var heartbeat = QuietLogAppender.withoutUnsentCommit(appender.getLeaderState()
                .newAppendEntriesRequestProto(appender.getFollower(), List.of(), null, appender.getCallId()));
        // Checked after the request was built: this node may already be a follower in the request's term.
        if (!appender.isRunning()) {
            return;
        }
        var open = stream;
        if (open == null) {
            open = AppendStream.open(channel);
            stream = open;
            open.begin(this, heartbeat);
        } else {
            open.send(heartbeat, now);
        }
    }

    @Override
    public void progressed() {
        if (machine != null) {
            machine.followerTransfers().progressed(appender.getFollowerId().toString());
        }
    }

    @Override
    public void replied(AppendStream from, AppendEntriesReplyProto reply) {
        appender.getFollower().updateLastRpcResponseTime();
        if (reply.getResult() == AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
            appender.onFollowerTerm(reply.getTerm());
        }
    }

    @Override
    public void ready() {
        // Never blocks: a heartbeat is dropped if the connection is not ready.
    }

    @Override
    public void broke(AppendStream broken, Status status) {
        stream = null;
    }

    @Override
    public void close() {
        var open = stream;
        if (open != null) {
            open.close();
        }
    }
}
