package io.holdfast.raft.ratis;

import io.holdfast.raft.transport.DeliveryProgress;
import java.util.Deque;
import java.util.Objects;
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
 * broke. A heartbeat that would queue behind entries takes a second connection, so that a large entry on a slow
 * network does not trigger an election.
 *
 * <p>Unless noted otherwise, callers must hold the appender's lock.
 */
final class AppendStream {

    /** Called on the threads of the connections. */
    interface Listener {

        void replied(AppendStream stream, AppendEntriesReplyProto reply);

        /** Called when the stream accepts entries again; must not block. */
        void ready();

        void broke(AppendStream stream, Status status);
    }

    static final int UNANSWERED_MAX = 8;

    /**
     * An append is abandoned after this long without a reply and without delivery progress. Ratis drops queued entries
     * without a reply when it installs a snapshot. If the network drops only large packets, heartbeats then queue
     * behind the append, so that a leader that cannot replicate is replaced.
     */
    static final long UNANSWERED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final class Append {

        private final long call;
        private final long firstIndex;

        /** The connection's delivered byte count at which this append is fully delivered. */
        private long endBytes = Long.MAX_VALUE;

        private long progressNanos;

        private Append(long call, long firstIndex, long sentNanos) {
            this.call = call;
            this.firstIndex = firstIndex;
            this.progressNanos = sentNanos;
        }
    }

    private final Channel channel;
    private final Deque<Append> unanswered = new ConcurrentLinkedDeque<>();
    private final ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> main;
    private @Nullable ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> side;
    private volatile @Nullable Listener listener;
    private volatile boolean hasAnswered;
    private volatile boolean hasEnded;
    private long deliveredBytes;

    private AppendStream(Channel channel) {
        this.channel = channel;
        this.main = newCall();
    }

    /** Connects in the background; thread-safe. */
    static AppendStream open(Channel channel) {
        var stream = new AppendStream(channel);
        stream.start(stream.main);
        return stream;
    }

    private ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> newCall() {
        return channel.newCall(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), CallOptions.DEFAULT);
    }

    private void start(ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call) {
        call.start(new Replies(), new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    /** Sends the first heartbeat, or notifies the listener that the stream has already ended. */
    void begin(Listener appender, AppendEntriesRequestProto heartbeat) {
        listener = appender;
        if (hasEnded) {
            appender.broke(this, Status.UNAVAILABLE);
        } else {
            main.sendMessage(heartbeat);
        }
    }

    /** Thread-safe. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Sends the request. A heartbeat is dropped while its connection is not ready. */
    void send(AppendEntriesRequestProto request, long nowNanos) {
        if (request.getEntriesCount() > 0) {
            var append = new Append(
                    request.getServerRequest().getCallId(),
                    request.getEntries(0).getIndex(),
                    nowNanos);
            unanswered.addLast(append);
            main.sendMessage(request);
            append.endBytes = main instanceof DeliveryProgress progress ? progress.sentBytes() : 0;
            return;
        }
        // A heartbeat that refers to a previous entry must not overtake that entry.
        var call = request.hasPreviousLog() || !awaitsReplies() ? main : side;
        if (call == null) {
            side = newCall();
            start(side);
            side.sendMessage(request);
        } else if (call.isReady()) {
            call.sendMessage(request);
        }
    }

    /** Whether the follower has answered on this stream; thread-safe. */
    boolean hasAnswered() {
        return hasAnswered;
    }

    /** Whether the follower is connected, and there is room for another append; thread-safe. */
    boolean takesEntries() {
        return hasAnswered && unanswered.size() < UNANSWERED_MAX && main.isReady();
    }

    /** Whether an append is unanswered; thread-safe. */
    boolean awaitsReplies() {
        return !unanswered.isEmpty();
    }

    /** Stops waiting for this call, and returns the index of its first entry, if it has any. */
    long answered(long call) {
        for (var appends = unanswered.iterator(); appends.hasNext(); ) {
            var append = appends.next();
            if (append.call == call) {
                appends.remove();
                return append.firstIndex;
            }
        }
        return RaftLog.INVALID_LOG_INDEX;
    }

    /** The index of the first entry that waits for its reply, if there is one. */
    long firstUnanswered() {
        return unanswered.isEmpty() ? RaftLog.INVALID_LOG_INDEX : unanswered.getFirst().firstIndex;
    }

    /** Returns whether the follower has received more of an unanswered append since the last call. */
    boolean forgetOverdue(long nowNanos) {
        long before = deliveredBytes;
        deliveredBytes = main instanceof DeliveryProgress progress ? progress.deliveredBytes() : 0;
        boolean isArriving = false;
        for (var append : unanswered) {
            if (deliveredBytes > before && append.endBytes > before) {
                append.progressNanos = nowNanos;
                isArriving = true;
            }
        }
        unanswered.removeIf(append -> nowNanos - append.progressNanos >= UNANSWERED_NANOS);
        return isArriving;
    }

    void forgetAll() {
        unanswered.clear();
    }

    void close() {
        main.cancel("closed by the log appender", null);
        if (side != null) {
            side.cancel("closed by the log appender", null);
        }
    }

    private final class Replies extends ClientCall.Listener<AppendEntriesReplyProto> {

        @Override
        public void onMessage(AppendEntriesReplyProto reply) {
            var appender = Objects.requireNonNull(listener);
            appender.replied(AppendStream.this, reply);
            if (!hasAnswered) {
                hasAnswered = true;
                appender.ready();
            }
        }

        @Override
        public void onReady() {
            if (listener instanceof Listener appender) {
                appender.ready();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            hasEnded = true;
            if (listener instanceof Listener appender) {
                appender.broke(AppendStream.this, status);
            }
        }
    }
}
