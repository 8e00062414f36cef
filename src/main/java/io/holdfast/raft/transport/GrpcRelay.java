package io.holdfast.raft.transport;

import io.holdfast.tls.NodeCertificates;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.InsecureServerCredentials;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.TlsServerCredentials;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers nodes of the first version, which speak only gRPC. Their bytes are passed on to a gRPC server on a loopback port,
 * which starts when the first of them calls. It has the same services as the {@link PeerPort}, and asks for the same
 * certificates.
 */
final class GrpcRelay {

    private static final Logger LOG = LoggerFactory.getLogger(GrpcRelay.class);

    private final List<ServerServiceDefinition> services;
    private final @Nullable NodeCertificates certificates;
    private @Nullable Server server;
    private boolean closed;

    GrpcRelay(List<ServerServiceDefinition> services, @Nullable NodeCertificates certificates) {
        this.services = services;
        this.certificates = certificates;
    }

    /** Returns when either side has closed the connection. */
    void carry(Socket caller, InputStream consumed) throws IOException {
        try (var inner = new Socket(Proxy.NO_PROXY)) {
            inner.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port()));
            inner.setTcpNoDelay(true);
            caller.setSoTimeout(0);
            caller.setKeepAlive(true);
            consumed.transferTo(inner.getOutputStream());
            Thread.ofVirtual().name("grpc-relay").start(() -> copy(inner, caller));
            copy(caller, inner);
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            LOG.debug("a gRPC connection has ended: {}", e.toString());
        }
    }

    private synchronized int port() throws IOException {
        if (closed) {
            throw new IOException("the port is closed");
        }
        if (server == null) {
            server = start();
        }
        return server.getPort();
    }

    private Server start() throws IOException {
        var credentials = certificates == null
                ? InsecureServerCredentials.create()
                : TlsServerCredentials.newBuilder()
                        .keyManager(certificates.keyManager())
                        .trustManager(certificates.trustManager())
                        .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                        .build();
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .maxInboundMessageSize(PeerChannel.MESSAGE_BYTES_MAX)
                .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .addServices(services)
                .build()
                .start();
    }

    synchronized void close() {
        closed = true;
        if (server != null) {
            server.shutdownNow();
        }
    }
}
