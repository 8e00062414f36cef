package io.holdfast.raft.ratis;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gRPC interceptor for the Raft requests of other nodes: lets through one request of each group at a time, and only
 * requests that are addressed to this node.
 *
 * <p>Requests are serialized because Ratis checks the term of an append under a lock but writes its entries after
 * releasing it. A vote for another candidate, or an append of the next leader, could come in between; the late entries
 * would then be acknowledged to a leader that this node no longer follows, or overwrite what the next leader has
 * committed.
 *
 * <p>The recipient is checked because an address may be reassigned to another node (containers get new ones when they
 * start), and Ratis does not check the peer id that a request is for: one node would acknowledge for two.
 *
 * <p>In a group that this node has rejoined, appends are marked as sent to a peer that is still catching up, until
 * this node has caught up to the log index at which it left. Until then Ratis neither votes nor stands for election,
 * whatever its log says and whichever leader sends the append: one for the peer's earlier membership may arrive late.
 */
public final class ConsensusRequestInterceptor implements ServerInterceptor {

    /** Callers retry on new connections, each with a thread, so a replica that hangs would use up all threads. */
    private static final int WAITERS_MAX = 16;

    private static final Logger LOG = LoggerFactory.getLogger(ConsensusRequestInterceptor.class);

    private final ByteString self;
    private final Predicate<ByteString> isHeldBack;
    private final Map<ByteString, ReentrantLock> turns = new ConcurrentHashMap<>();

    /**
     * @param self this node's peer id, to which requests must be addressed
     * @param isHeldBack whether this node must not vote yet in the group of this id
     */
    public ConsensusRequestInterceptor(String self, Predicate<ByteString> isHeldBack) {
        this.self = ByteString.copyFromUtf8(self);
        this.isHeldBack = isHeldBack;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SerializedCall<>(call, next.startCall(call, headers));
    }

    private static @Nullable RaftRpcRequestProto header(Object message) {
        return switch (message) {
            case AppendEntriesRequestProto append -> append.getServerRequest();
            case RequestVoteRequestProto vote -> vote.getServerRequest();
            case StartLeaderElectionRequestProto start -> start.getServerRequest();
            case InstallSnapshotRequestProto install -> install.getServerRequest();
            default -> null;
        };
    }

    /**
     * Whether requests of this type run one at a time. Ratis installs a snapshot under its own lock from beginning to
     * end; that may take long, and votes must not wait for it.
     */
    private static boolean takesTurns(Object message) {
        return !(message instanceof InstallSnapshotRequestProto);
    }

    private ReentrantLock turnOf(ByteString group) {
        return turns.computeIfAbsent(group, _ -> new ReentrantLock());
    }

    /** Runs an action in mutual exclusion with other nodes' requests for this group. */
    void inTurn(ByteString group, Runnable step) {
        var turn = turnOf(group);
        turn.lock();
        try {
            step.run();
        } finally {
            turn.unlock();
        }
    }

    /** A call, which carries one message or a stream of them. */
    private final class SerializedCall<Q, A> extends SimpleForwardingServerCallListener<Q> {

        private final ServerCall<Q, A> call;
        private @Nullable ReentrantLock turn;
        private boolean refused;

        private SerializedCall(ServerCall<Q, A> call, ServerCall.Listener<Q> listener) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            var header = header(message);
            if (refused) {
                return;
            }
            if (header != null && !header.getReplyId().equals(self)) {
                refuse(header);
                return;
            }
            if (header != null && takesTurns(message)) {
                turn = turnOf(header.getRaftGroupId().getId());
                if (turn.getQueueLength() >= WAITERS_MAX) {
                    close("this replica does not respond");
                    return;
                }
            }
            inTurn(() -> super.onMessage(heldBack(message)));
        }

        @SuppressWarnings("unchecked") // the builder keeps the type
        private Q heldBack(Q message) {
            return message instanceof AppendEntriesRequestProto append
                            && !append.getInitializing()
                            && isHeldBack.test(
                                    append.getServerRequest().getRaftGroupId().getId())
                    ? (Q) append.toBuilder().setInitializing(true).build()
                    : message;
        }

        private void refuse(RaftRpcRequestProto header) {
            var wanted = header.getReplyId().toStringUtf8();
            var caller = header.getRequestorId().toStringUtf8();
            LOG.warn(
                    "rejected a request from {} addressed to {}: this peer is {}", caller, wanted, self.toStringUtf8());
            close("this is " + self.toStringUtf8() + ", not " + wanted);
        }

        private void close(String reason) {
            refused = true;
            call.close(Status.UNAVAILABLE.withDescription(reason), new Metadata());
        }

        /** Runs under the lock as well: gRPC handles a call with a single message only when it is half-closed. */
        @Override
        public void onHalfClose() {
            if (!refused) {
                inTurn(super::onHalfClose);
            }
        }

        private void inTurn(Runnable step) {
            var mine = turn;
            if (mine == null) {
                step.run();
                return;
            }
            mine.lock();
            try {
                step.run();
            } finally {
                mine.unlock();
            }
        }
    }
}
