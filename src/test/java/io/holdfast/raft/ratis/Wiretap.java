package io.holdfast.raft.ratis;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Observes the Raft messages of a server.
 *
 * @param onRequest is called before a request is handled
 * @param onReply is called with the latest request of the connection, before a reply is sent
 */
record Wiretap(Consumer<Object> onRequest, BiConsumer<Object, Object> onReply) implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var latest = new AtomicReference<Q>();
        var observed = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(A reply) {
                onReply.accept(latest.get(), reply);
                super.sendMessage(reply);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(observed, headers)) {
            @Override
            public void onMessage(Q request) {
                latest.set(request);
                onRequest.accept(request);
                super.onMessage(request);
            }
        };
    }
}
