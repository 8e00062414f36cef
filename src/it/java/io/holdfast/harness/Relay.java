package io.holdfast.harness;

import io.holdfast.testing.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy in front of a node's port, controlled by {@link Links}. It identifies the node that opened each
 * connection, so that each direction can be controlled separately.
 */
final class Relay implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private final String target;
    private final int targetPort;
    private final Links links;
    private final Origin origin;
    private final ServerSocket server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    /** Identifies the node that opened a connection. */
    interface Origin {

        /**
         * Returns null if the origin is not a running node of the cluster.
         *
         * @param consumed must receive all bytes that are read from the connection
         */
        @Nullable
        String of(Socket connection, OutputStream consumed) throws IOException;
    }

    private record Connection(Link link, Socket inner, Socket outer) {}

    Relay(String target, int targetPort, Links links, Origin origin) {
        this.target = target;
        this.targetPort = targetPort;
        this.links = links;
        this.origin = origin;
        try {
            this.server = new ServerSocket();
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free()));
        } catch (IOException e) {
            throw new UncheckedIOException("no relay for " + target, e);
        }
        threads.submit(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    /** Resets the connections that a node has opened. {@link Links} decides whether new ones are accepted. */
    void reset(String from) {
        for (var connection : connections) {
            if (connection.link().from().equals(from)) {
                reset(connection.inner());
                reset(connection.outer());
            }
        }
    }

    /** Closes a socket so that its peer sees a reset. */
    static void reset(Socket socket) {
        try (socket) {
            socket.setSoLinger(true, 0);
        } catch (IOException _) {
            // Already closed.
        }
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            threads.shutdownNow();
            for (var connection : connections) {
                reset(connection.inner());
                reset(connection.outer());
            }
            threads.close();
        }
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                var inner = server.accept();
                threads.submit(() -> serve(inner));
            } catch (IOException _) {
                // Either the relay was closed, which ends the loop, or the connection was dropped before it was
                // accepted.
            }
        }
    }

    private void serve(Socket inner) {
        try (inner;
                var outer = new Socket()) {
            serve(inner, outer);
        } catch (IOException _) {
            reset(inner);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve(Socket inner, Socket outer) throws IOException, InterruptedException {
        // Peers retry a stopped node dozens of times per second, and identifying them is expensive.
        if (links.areAllOpen()) {
            connect(outer);
        }
        var consumed = new ByteArrayOutputStream();
        var from = origin.of(inner, consumed);
        var link = from == null ? null : new Link(from, target);
        if (link == null || links.isRefused(link)) {
            reset(inner);
            return;
        }
        links.awaitOpen(link, link);
        if (!outer.isConnected()) {
            connect(outer);
        }
        links.awaitHandshake(link);
        inner.setTcpNoDelay(true);
        outer.setTcpNoDelay(true);
        consumed.writeTo(outer.getOutputStream());
        pass(new Connection(link, inner, outer));
    }

    private void connect(Socket outer) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort);
        outer.connect(address, (int) CONNECT_TIMEOUT.toMillis());
    }

    private void pass(Connection connection) throws InterruptedException {
        connections.add(connection);
        try {
            var link = connection.link();
            var there = new RelayedStream(links, link, link, connection.inner(), connection.outer());
            var back = new RelayedStream(links, link, link.back(), connection.outer(), connection.inner());
            var answers = Thread.ofVirtual().name("answers " + link).start(() -> carry(back, connection));
            try {
                carry(there, connection);
                answers.join();
            } finally {
                answers.interrupt();
            }
        } finally {
            connections.remove(connection);
        }
    }

    /** When one direction fails, both ends are closed. */
    private static void carry(RelayedStream relayedStream, Connection connection) {
        try {
            relayedStream.carry();
        } catch (IOException _) {
            reset(connection.inner());
            reset(connection.outer());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
