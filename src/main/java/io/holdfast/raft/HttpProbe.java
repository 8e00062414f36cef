package io.holdfast.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests whether this node's web server accepts connections, without blocking the caller. It connects, ends its output,
 * and expects the server to close the connection, which takes Tomcat's acceptor, its poller and a request thread. As no
 * request is sent, no certificate or credential is needed, and nothing appears in request metrics, traces or logs.
 */
final class HttpProbe implements AutoCloseable {

    /** The number of calls from one connection attempt to the next. */
    static final int CALLS_PER_ATTEMPT = 4;

    /** Large enough for a TLS alert, so that closing the connection does not reset it. */
    private static final int RESPONSE_BYTES = 64;

    private static final Logger LOG = LoggerFactory.getLogger(HttpProbe.class);

    private @Nullable InetSocketAddress target;
    private @Nullable SocketChannel connection;
    private int callsUntilAttempt;
    private boolean isAnswered = true;

    /** If the node has never reached its own port, the cause is a firewall rather than the server. */
    private boolean hasConnected;

    /** @param address the server's bind address; null for all addresses */
    synchronized void open(@Nullable InetAddress address, int port) {
        boolean isWildcard = address == null || address.isAnyLocalAddress();
        target = new InetSocketAddress(isWildcard ? InetAddress.getLoopbackAddress() : address, port);
    }

    /** Advances the probe, and returns whether the attempt of an earlier call is unanswered. */
    synchronized boolean isWaiting() {
        var server = target;
        if (server == null) {
            return false;
        }
        var current = connection;
        if (current != null && current.isConnected() && isClosedByServer(current)) {
            isAnswered = true;
            disconnect();
        }
        boolean isWaiting = hasConnected && !isAnswered;
        callsUntilAttempt = Math.max(0, callsUntilAttempt - 1);
        // An established connection keeps its place in the server's backlog.
        if (connection == null || !connection.isConnected()) {
            connect(server);
        }
        return isWaiting;
    }

    private void connect(InetSocketAddress server) {
        try {
            var channel = connection;
            if (callsUntilAttempt == 0) {
                disconnect();
                callsUntilAttempt = CALLS_PER_ATTEMPT;
                isAnswered = false;
                channel = SocketChannel.open();
                connection = channel;
                channel.configureBlocking(false);
                // The source address keeps the connection out of the access log; see HttpProtocol.
                channel.bind(new InetSocketAddress(server.getAddress(), 0));
                channel.connect(server);
            }
            if (channel != null && channel.finishConnect()) {
                hasConnected = true;
                channel.shutdownOutput();
            }
        } catch (IOException e) {
            LOG.debug("cannot connect to this node's HTTP port at {}: {}", server, e.toString());
            disconnect();
        }
    }

    private static boolean isClosedByServer(SocketChannel channel) {
        try {
            return channel.read(ByteBuffer.allocate(RESPONSE_BYTES)) != 0;
        } catch (IOException _) {
            return true;
        }
    }

    private void disconnect() {
        var channel = connection;
        connection = null;
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close the connection to this node's HTTP port", e);
        }
    }

    @Override
    public synchronized void close() {
        target = null;
        isAnswered = true;
        disconnect();
    }
}
