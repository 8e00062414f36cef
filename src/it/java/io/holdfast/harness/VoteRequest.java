package io.holdfast.harness;

import io.holdfast.raft.transport.PeerChannel;
import java.net.Socket;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;

/** Requests a node's vote on behalf of another node, claiming the most up-to-date log. */
public record VoteRequest(UUID group, String candidate, long term) {

    public boolean isGrantedBy(ProcessCluster cluster, String voter) {
        var request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(candidate))
                        .setReplyId(ByteString.copyFromUtf8(voter))
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftGroupId.valueOf(group).toByteString())))
                .setCandidateTerm(term)
                .setCandidateLastEntry(
                        TermIndexProto.newBuilder().setTerm(term - 1).setIndex(Integer.MAX_VALUE))
                .build();
        var channel = new PeerChannel("127.0.0.1:" + cluster.peerPort(voter), Socket::new, null);
        var call = channel.newCall(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), CallOptions.DEFAULT);
        try {
            return ClientCalls.futureUnaryCall(call, request)
                    .get(30, TimeUnit.SECONDS)
                    .getServerReply()
                    .getSuccess();
        } catch (ExecutionException | InterruptedException | TimeoutException e) {
            throw new IllegalStateException(voter + " did not answer the vote request", e);
        }
    }
}
