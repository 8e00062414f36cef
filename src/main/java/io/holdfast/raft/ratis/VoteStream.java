package io.holdfast.raft.ratis;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;

/**
 * A kept connection for the vote requests of one group to one member. Replies arrive in the order of the requests, so a
 * late reply is never taken for that of a later request.
 */
final class VoteStream extends ClientCall.Listener<RequestVoteReplyProto> {

    private static final String SERVICE = "holdfast.Votes";

    private static final MethodDescriptor<RequestVoteRequestProto, RequestVoteReplyProto> METHOD =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod().toBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Request"))
                    .build();

    private final ClientCall<RequestVoteRequestProto, RequestVoteReplyProto> call;
    private final Queue<CompletableFuture<RequestVoteReplyProto>> unanswered = new ConcurrentLinkedQueue<>();
    private volatile boolean ended;

    private VoteStream(Channel channel) {
        this.call = channel.newCall(METHOD, CallOptions.DEFAULT);
    }

    /** Connects in the background. */
    static VoteStream open(Channel channel) {
        var stream = new VoteStream(channel);
        stream.call.start(stream, new Metadata());
        return stream;
    }

    /** The server side. */
    static ServerServiceDefinition service(
            ServerCalls.BidiStreamingMethod<RequestVoteRequestProto, RequestVoteReplyProto> voter) {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(METHOD, ServerCalls.asyncBidiStreamingCall(voter))
                .build();
    }

    /** Sends the request as soon as the stream is connected. The reply fails if the stream ends. */
    synchronized CompletableFuture<RequestVoteReplyProto> request(RequestVoteRequestProto request) {
        if (ended) {
            return CompletableFuture.failedFuture(new IOException("the connection has ended"));
        }
        var reply = new CompletableFuture<RequestVoteReplyProto>();
        unanswered.add(reply);
        call.sendMessage(request);
        return reply;
    }

    @Override
    public void onMessage(RequestVoteReplyProto reply) {
        unanswered.remove().complete(reply);
    }

    @Override
    public synchronized void onClose(Status status, Metadata trailers) {
        ended = true;
        unanswered.forEach(reply -> reply.completeExceptionally(status.asException()));
    }

    boolean isConnected() {
        return call.isReady();
    }

    boolean hasEnded() {
        return ended;
    }

    void close() {
        call.cancel("closed by this node", null);
    }
}
