package io.holdfast.raft.ratis;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A leader's connection to one follower, with the appends that wait for their replies. It is not opened again after it
 * broke. A heartbeat that would queue behind entries takes a second connection, so that a large entry on a slow network
 * starts no election.
 *
 * <p>The methods that are not marked otherwise need the lock of the appender.
 */
final class AppendStream {

    /** Called on the threads of the connections. */
    interface Listener {

        void replied(AppendStream stream, AppendEntriesReplyProto reply);

        /** The stream takes entries again; must not block. */
        void ready();

        void broke(AppendStream stream, Status status);
    }

    static final int UNANSWERED_MAX = 8;

    /** An append is not waited for any longer: Ratis drops queued entries without a reply when it installs a snapshot. */
    static final long UNANSWERED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private record Append(long call, long firstIndex, long sentNanos) {}

    private final Channel channel;
    private final Listener listener;
    private final Deque<Append> unanswered = new ConcurrentLinkedDeque<>();
    private final ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> main;
    private @Nullable ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> side;
    private volatile boolean hasAnswered;

    AppendStream(Channel channel, Listener listener) {
        this.channel = channel;
        this.listener = listener;
        this.main = newCall();
    }

    private ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> newCall() {
        return channel.newCall(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), CallOptions.DEFAULT);
    }

    /** Connects, and sends the first heartbeat. */
    void open(AppendEntriesRequestProto heartbeat) {
        start(main, heartbeat);
    }

    private void start(
            ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call, AppendEntriesRequestProto heartbeat) {
        call.start(new Replies(), new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(heartbeat);
    }

    /** Sends the request. A heartbeat is dropped while its connection takes nothing. */
    void send(AppendEntriesRequestProto request, long nowNanos) {
        if (request.getEntriesCount() > 0) {
            unanswered.addLast(new Append(
                    request.getServerRequest().getCallId(),
                    request.getEntries(0).getIndex(),
                    nowNanos));
            main.sendMessage(request);
            return;
        }
        // One that names a previous entry must not overtake that.
        var call = request.hasPreviousLog() || !awaitsReplies() ? main : side;
        if (call == null) {
            side = newCall();
            start(side, request);
        } else if (call.isReady()) {
            call.sendMessage(request);
        }
    }

    /** Whether the follower has answered on this stream; on any thread. */
    boolean hasAnswered() {
        return hasAnswered;
    }

    /** Whether the follower is there, and there is room for another append; on any thread. */
    boolean takesEntries() {
        return hasAnswered && unanswered.size() < UNANSWERED_MAX && main.isReady();
    }

    /** Whether an append is unanswered; on any thread. */
    boolean awaitsReplies() {
        return !unanswered.isEmpty();
    }

    /** Stops waiting for this call, and returns the index of its first entry, if it has any. */
    long answered(long call) {
        for (var appends = unanswered.iterator(); appends.hasNext(); ) {
            var append = appends.next();
            if (append.call() == call) {
                appends.remove();
                return append.firstIndex();
            }
        }
        return RaftLog.INVALID_LOG_INDEX;
    }

    /** The index of the first entry that waits for its reply, if there is one. */
    long firstUnanswered() {
        return unanswered.isEmpty()
                ? RaftLog.INVALID_LOG_INDEX
                : unanswered.getFirst().firstIndex();
    }

    void forgetOverdue(long nowNanos) {
        unanswered.removeIf(append -> nowNanos - append.sentNanos() >= UNANSWERED_NANOS);
    }

    void forgetAll() {
        unanswered.clear();
    }

    void close() {
        main.cancel("the appender is done with it", null);
        if (side != null) {
            side.cancel("the appender is done with it", null);
        }
    }

    private final class Replies extends ClientCall.Listener<AppendEntriesReplyProto> {

        @Override
        public void onMessage(AppendEntriesReplyProto reply) {
            listener.replied(AppendStream.this, reply);
            if (!hasAnswered) {
                hasAnswered = true;
                listener.ready();
            }
        }

        @Override
        public void onReady() {
            listener.ready();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            listener.broke(AppendStream.this, status);
        }
    }
}
