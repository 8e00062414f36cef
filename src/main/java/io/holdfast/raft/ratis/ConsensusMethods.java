package io.holdfast.raft.ratis;

import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.raft.storage.Divergence;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.function.CheckedFunction;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the Raft requests of other nodes to Ratis' server. */
final class ConsensusMethods extends RaftServerProtocolServiceImplBase {

    private static final Logger LOG = LoggerFactory.getLogger(ConsensusMethods.class);

    private final RaftServer server;
    private final CandidateTieBreak tieBreak;
    private final ElectionGate gate;
    private final RoleThreads threads;
    private final SnapshotChunks chunks = new SnapshotChunks();

    ConsensusMethods(RaftServer server, CandidateTieBreak tieBreak, ElectionGate gate, RoleThreads threads) {
        this.gate = gate;
        this.tieBreak = tieBreak;
        this.server = server;
        this.threads = threads;
    }

    @Override
    public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> replies) {
        answerOnce(this::vote, request, replies);
    }

    /** Serves a {@link VoteStream}, which relies on the replies being in the order of the requests. */
    StreamObserver<RequestVoteRequestProto> requestVotes(StreamObserver<RequestVoteReplyProto> replies) {
        return blocking(this::vote, replies);
    }

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        var group = replicaFor(Duty.VOTE, server, request.getServerRequest());
        var reply = mayChangeVote(group, request)
                ? gate.incoming(group, () -> server.requestVote(request))
                : server.requestVote(request);
        tieBreak.answered(request, reply, System.nanoTime());
        return reply;
    }

    /** Two candidates of one term must not end each other's candidacy, because a third node may still elect one. */
    private static boolean mayChangeVote(RaftServer.Division group, RequestVoteRequestProto request)
            throws IOException {
        long term = request.getCandidateTerm();
        var stored = group.getRaftStorage().getMetadataFile().getMetadata();
        return !request.getPreVote()
                && term >= group.getInfo().getCurrentTerm()
                && !stored.equals(RaftStorageMetadata.valueOf(term, group.getId()));
    }

    @Override
    public void startLeaderElection(
            StartLeaderElectionRequestProto request, StreamObserver<StartLeaderElectionReplyProto> replies) {
        answerOnce(this::acceptLeadership, request, replies);
    }

    private StartLeaderElectionReplyProto acceptLeadership(StartLeaderElectionRequestProto request) throws IOException {
        var unused = replicaFor(Duty.LEAD, server, request.getServerRequest());
        return server.startLeaderElection(request);
    }

    @Override
    public StreamObserver<AppendEntriesRequestProto> appendEntries(StreamObserver<AppendEntriesReplyProto> replies) {
        return new Requests<>(this::append, replies);
    }

    @Override
    public StreamObserver<InstallSnapshotRequestProto> installSnapshot(
            StreamObserver<InstallSnapshotReplyProto> replies) {
        return blocking(this::install, replies);
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        var group = replicaFor(Duty.VOTE, server, request.getServerRequest());
        var conflict = CommittedEntries.conflict(group, request);
        if (conflict != null && group.getStateMachine() instanceof ReplicaStateMachine machine) {
            machine.trust().revoke(new Divergence(ReplicaVerdict.CONFLICTING, conflict));
            throw new IOException(conflict);
        }
        return fromLeader(group, request.getLeaderTerm(), () -> server.appendEntriesAsync(request));
    }

    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        var group = replicaFor(Duty.VOTE, server, request.getServerRequest());
        return fromLeader(group, request.getLeaderTerm(), () -> chunks.install(server, group, request));
    }

    /** Ratis rejects the request of a deposed leader, which therefore need not end an election. */
    private <T> T fromLeader(RaftServer.Division group, long term, CheckedSupplier<T, IOException> request)
            throws IOException {
        if (term < group.getInfo().getCurrentTerm()) {
            return request.get();
        }
        return gate.incoming(group, () -> {
            StoredTerm.require(group);
            return request.get();
        });
    }

    /** The replica that a request concerns; throws if its trust level does not permit the duty. */
    static RaftServer.Division replicaFor(Duty duty, RaftServer server, RaftRpcRequestProto header) throws IOException {
        var group =
                server.getDivision(RaftGroupId.valueOf(header.getRaftGroupId().getId()));
        if (group.getStateMachine() instanceof ReplicaStateMachine machine
                && !machine.trust().permits(duty)) {
            throw new IOException("this replica is currently " + machine.trust().level());
        }
        return group;
    }

    private <Q, A> void answerOnce(CheckedFunction<Q, A, IOException> method, Q request, StreamObserver<A> replies) {
        var call = blocking(method, replies);
        call.onNext(request);
        call.onCompleted();
    }

    private <Q, A> StreamObserver<Q> blocking(CheckedFunction<Q, A, IOException> method, StreamObserver<A> replies) {
        return new Requests<Q, A>(request -> CompletableFuture.completedFuture(method.apply(request)), replies);
    }

    /** The requests of one call. Each is answered when it is done, in any order; the first failure ends the call. */
    private final class Requests<Q, A> implements StreamObserver<Q> {

        private final CheckedFunction<Q, CompletableFuture<A>, IOException> method;
        private final StreamObserver<A> replies;
        private volatile boolean ended;

        private Requests(CheckedFunction<Q, CompletableFuture<A>, IOException> method, StreamObserver<A> replies) {
            this.method = method;
            this.replies = replies;
        }

        @Override
        public void onNext(Q request) {
            if (ended) {
                return;
            }
            try {
                var unused = method.apply(request).whenComplete(this::reply);
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                fail(e);
            }
        }

        private synchronized void reply(A reply, @Nullable Throwable failure) {
            if (failure != null) {
                fail(failure);
            } else if (!ended) {
                try {
                    replies.onNext(reply);
                } catch (RuntimeException e) {
                    fail(e);
                }
            }
        }

        private synchronized void fail(Throwable failure) {
            threads.inspect(failure);
            if (!ended) {
                ended = true;
                LOG.debug("a Raft request failed", failure);
                replies.onError(
                        Status.INTERNAL.withDescription(failure.toString()).asRuntimeException());
            }
        }

        @Override
        public void onError(Throwable failure) {
            ended = true;
        }

        @Override
        public synchronized void onCompleted() {
            if (!ended) {
                ended = true;
                replies.onCompleted();
            }
        }
    }
}
