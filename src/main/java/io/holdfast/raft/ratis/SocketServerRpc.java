package io.holdfast.raft.ratis;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.transport.PeerPort;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptors;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.jspecify.annotations.Nullable;

/** Opens the node's port for Ratis, and sends the requests of its elections. */
final class SocketServerRpc implements RaftServerRpc {

    private static final long CALL_MILLIS = 3_000;

    private final RaftServer server;
    private final SocketTransport.Endpoint endpoint;
    private final ElectionConnections connections;
    private final CandidateTieBreak tieBreak = new CandidateTieBreak();
    private final ElectionGate gate = new ElectionGate();
    private final ForcedCandidacies forced = new ForcedCandidacies();
    private volatile @Nullable PeerPort port;

    SocketServerRpc(RaftServer server, SocketTransport.Endpoint endpoint) {
        this.server = server;
        this.endpoint = endpoint;
        this.connections = new ElectionConnections(server, endpoint);
    }

    ElectionConnections connections() {
        return connections;
    }

    @Override
    public void start() {
        var methods = new ConsensusMethods(server, tieBreak, gate, endpoint.threads());
        var consensus = ServerInterceptors.intercept(methods, endpoint.interceptors());
        var votes = ServerInterceptors.intercept(VoteStream.service(methods::requestVotes), endpoint.interceptors());
        try {
            port = PeerPort.open(
                    endpoint.address(),
                    List.of(consensus, votes, endpoint.service().definition()),
                    endpoint.tls().certificates());
        } catch (IOException e) {
            // After an IOException, Ratis treats its server as never started, and closing it leaves the groups open.
            throw new UncheckedIOException(e.getMessage(), e);
        }
        connections.start();
    }

    @Override
    public void close() throws IOException {
        connections.close();
        var open = port;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        var replica = ConsensusMethods.replicaFor(Duty.LEAD, server, request.getServerRequest());
        var candidate = replica.getInfo();
        long nowMillis = System.nanoTime() / 1_000_000;
        if (forced.isRepetition(request, candidate.getRoleInfoProto().getRoleElapsedTimeMs(), nowMillis)) {
            // If all requests fail, Ratis becomes a follower.
            throw new IOException("a forced election has only one round");
        }
        return gate.outgoing(replica, () -> send(replica.getMemberId().getGroupId(), request));
    }

    /** Ratis interrupts this call when its round ends. */
    private RequestVoteReplyProto send(RaftGroupId group, RequestVoteRequestProto request) throws IOException {
        var address = addressOf(request.getServerRequest());
        try {
            var reply = connections.to(group, address).requestVote(request);
            if (endpoint.roundTrips().isLong(address)) {
                Thread.sleep(tieBreak.pause(request, endpoint.roundTrips().to(address), System.nanoTime()));
            }
            return reply;
        } catch (ExecutionException e) {
            throw new IOException(address + " does not respond", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while calling " + address);
        }
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        var address = addressOf(request.getServerRequest());
        var call = endpoint.tls()
                .channelTo(address)
                .newCall(RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod(), CallOptions.DEFAULT);
        var reply = ClientCalls.futureUnaryCall(call, request);
        try {
            return reply.get(CALL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(address + " does not respond", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while calling " + address);
        } finally {
            reply.cancel(true);
        }
    }

    private String addressOf(RaftRpcRequestProto header) throws IOException {
        var id = RaftPeerId.valueOf(header.getReplyId());
        var peer = ConsensusMethods.replicaFor(Duty.VOTE, server, header)
                .getRaftConf()
                .getPeer(id);
        if (peer == null) {
            throw new IOException(id + " is not a member of the group");
        }
        return endpoint.addresses().apply(peer);
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
        throw new UnsupportedOperationException("log appenders must use their own stream");
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        throw new UnsupportedOperationException("log appenders must use their own stream");
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return endpoint.address();
    }

    @Override
    public RpcType getRpcType() {
        return new SocketTransport();
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        // Addresses are looked up for each connection.
    }

    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
        // Broken connections are replaced without this notice.
    }
}
