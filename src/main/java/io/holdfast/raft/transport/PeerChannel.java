package io.holdfast.raft.transport;

import io.holdfast.security.tls.NodeCertificates;
import java.net.Socket;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls to one node. Each call resolves the address and connects anew, so there is nothing to close or to reset.
 * Calls report their {@link DeliveryProgress}. Call options are ignored: a caller with a deadline must cancel the call
 * itself.
 */
public final class PeerChannel extends Channel {

    /**
     * The largest message: it has room for the largest log entry, or the largest delivery of messages, with some
     * overhead. A larger message ends the call that it arrives on.
     */
    public static final int MESSAGE_BYTES_MAX = 16 << 20;

    /**
     * A call fails if the node is silent for this long. Where packets are dropped silently, the kernel would retry for
     * a quarter of an hour, while a new connection may work at once.
     */
    static final int SILENT_MILLIS = 6_000;

    private final String address;
    private final Supplier<Socket> sockets;
    private final @Nullable NodeCertificates certificates;
    private final CertificateBackoff backoff = new CertificateBackoff();

    /**
     * @param address host:port of the node's {@link PeerPort}
     * @param certificates null for plain text
     */
    public PeerChannel(String address, Supplier<Socket> sockets, @Nullable NodeCertificates certificates) {
        this.address = address;
        this.sockets = sockets;
        this.certificates = certificates;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return new ConnectingCall<>(address, method, sockets, certificates, backoff);
    }

    @Override
    public String authority() {
        return address;
    }
}
