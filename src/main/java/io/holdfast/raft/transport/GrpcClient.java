package io.holdfast.raft.transport;

import io.holdfast.tls.NodeCertificates;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.InsecureChannelCredentials;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.TlsChannelCredentials;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollChannelOption;
import org.jspecify.annotations.Nullable;

/** Calls a node of the first version, which speaks only gRPC. */
final class GrpcClient {

    private GrpcClient() {}

    /** A call with a connection of its own, which is closed with it. */
    static <Q, A> ClientCall<Q, A> newCall(
            String address, MethodDescriptor<Q, A> method, @Nullable NodeCertificates certificates) {
        var credentials = certificates == null
                ? InsecureChannelCredentials.create()
                : TlsChannelCredentials.newBuilder()
                        .keyManager(certificates.keyManager())
                        .trustManager(certificates.trustManager())
                        .build();
        var builder = NettyChannelBuilder.forTarget(address, credentials)
                .proxyDetector(_ -> null)
                .maxInboundMessageSize(PeerChannel.MESSAGE_BYTES_MAX)
                // A fixed window: to find one by itself, gRPC would send a ping with nearly every message.
                .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW);
        if (Epoll.isAvailable()) {
            builder.withOption(EpollChannelOption.TCP_USER_TIMEOUT, PeerChannel.SILENT_MILLIS);
        }
        var channel = builder.build();
        return new SimpleForwardingClientCall<>(channel.newCall(method, CallOptions.DEFAULT)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                var closing = new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        channel.shutdownNow();
                        super.onClose(status, trailers);
                    }
                };
                super.start(closing, headers);
            }
        };
    }
}
