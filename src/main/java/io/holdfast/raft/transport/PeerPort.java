package io.holdfast.raft.transport;

import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.security.tls.NodeCertificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port on which a node answers other nodes. Each connection carries one call, and has a thread that handles it. */
public final class PeerPort implements AutoCloseable {

    /**
     * The number of connections that get a platform thread, which does not queue behind client requests. Further
     * connections cannot come from cluster nodes, and get a virtual thread.
     */
    static final int PLATFORM_THREADS_MAX = 256;

    private static final int BACKLOG = 256;
    private static final long PAUSE_NANOS = 100_000_000;
    private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);

    private final ServerSocket listener = new ServerSocket();
    private final List<ServerServiceDefinition> services;
    private final @Nullable NodeCertificates certificates;
    private final PendingHandshakes pending = new PendingHandshakes();
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final Thread acceptor =
            Thread.ofPlatform().daemon().name("peer-port").unstarted(this::acceptAll);

    private PeerPort(List<ServerServiceDefinition> services, @Nullable NodeCertificates certificates)
            throws IOException {
        this.services = services;
        this.certificates = certificates;
    }

    /** @param certificates null for plain text */
    public static PeerPort open(
            InetSocketAddress address, List<ServerServiceDefinition> services, @Nullable NodeCertificates certificates)
            throws IOException {
        var port = new PeerPort(services, certificates);
        try {
            port.listener.bind(address, BACKLOG);
        } catch (IOException e) {
            port.close();
            throw new IOException("cannot listen for other nodes at " + address + ": " + e.getMessage(), e);
        }
        port.acceptor.start();
        return port;
    }

    private void acceptAll() {
        while (!listener.isClosed()) {
            try {
                listener.setSoTimeout(pending.closeOverdue(System.nanoTime()));
                accept(listener.accept());
            } catch (SocketTimeoutException e) {
                LOG.trace("accept timed out; checking for overdue handshakes");
            } catch (IOException | OutOfMemoryError e) {
                if (!listener.isClosed()) {
                    LOG.warn("cannot accept a connection from another node: {}", e.toString());
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }
    }

    private void accept(Socket socket) {
        connections.add(socket);
        pending.add(socket, System.nanoTime());
        if (connections.size() <= PLATFORM_THREADS_MAX) {
            PlatformThreads.start("peer-server", () -> serve(socket));
        } else {
            Thread.ofVirtual().name("peer-server").start(() -> serve(socket));
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            var caller = handshake(socket);
            var call = new SocketServerCall<>(caller.connection(), method(caller.method()));
            Handshake.greet(caller.connection());
            call.receiveAll();
        } catch (IOException e) {
            LOG.debug("the connection from {} has ended: {}", socket.getRemoteSocketAddress(), e.toString());
        } catch (RuntimeException e) {
            LOG.warn("a call from {} failed: {}", socket.getRemoteSocketAddress(), e.toString());
        } finally {
            connections.remove(socket);
        }
    }

    private Handshake.Call handshake(Socket socket) throws IOException {
        try {
            return Handshake.accept(socket, certificates);
        } catch (ProtocolException | SSLException e) {
            if (hasWarned.compareAndSet(false, true)) {
                LOG.warn(
                        "refused a connection from {} to the peer port: {}. If that is a node, check that both"
                                + " have the same TLS settings, and that it supports a feature level above 1."
                                + " Further refusals are logged at DEBUG",
                        socket.getRemoteSocketAddress(),
                        e.getMessage());
            }
            throw e;
        } finally {
            pending.remove(socket);
        }
    }

    private ServerMethodDefinition<?, ?> method(String name) throws IOException {
        return services.stream()
                .map(service -> service.getMethod(name))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new IOException("the caller requested an unknown method"));
    }

    /** Ends all calls. The port is free when this returns. */
    @Override
    public void close() throws IOException {
        listener.close();
        try {
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        connections.forEach(Handshake::close);
    }
}
