package io.holdfast.web.server;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.coyote.Processor;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.apache.tomcat.util.threads.VirtualThreadExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Tomcat's endpoint, except that its port closes as soon as it stops accepting, it retains the address of each client,
 * and it closes new connections for which the node has no memory.
 */
final class HttpEndpoint extends NioEndpoint {

    /** The buffers and objects of an idle connection. */
    private static final long CONNECTION_BYTES = 11L << 10;

    private static final long TLS_CONNECTION_BYTES = 80L << 10;

    /** The additional frame buffers and header tables of a connection that uses HTTP/2. */
    private static final long HTTP2_BYTES = 48L << 10;

    private static final long COUNT_NANOS = Duration.ofMillis(100).toNanos();

    private volatile long http2Connections;
    private volatile long countedNanos = System.nanoTime();
    private volatile boolean closing;
    private volatile BooleanSupplier hasRoom = () -> true;

    void acceptOnlyIf(BooleanSupplier condition) {
        hasRoom = condition;
    }

    /** The heap that the open connections take, apart from their requests. */
    long connectionBytes() {
        long now = System.nanoTime();
        if (now - countedNanos > COUNT_NANOS) {
            countedNanos = now;
            http2Connections = connections.values().stream()
                    .filter(connection ->
                            connection.getCurrentProcessor() instanceof Processor processor && processor.isUpgrade())
                    .count();
        }
        return connections.size() * (isSSLEnabled() ? TLS_CONNECTION_BYTES : CONNECTION_BYTES)
                + http2Connections * HTTP2_BYTES;
    }

    @Override
    public void setExecutor(@Nullable Executor executor) {
        super.setExecutor(executor instanceof VirtualThreadExecutor ? new PacedExecutor(executor) : executor);
    }

    @Override
    protected boolean setSocketOptions(SocketChannel socket) {
        if (hasRoom.getAsBoolean()) {
            return super.setSocketOptions(socket);
        }
        destroySocket(socket);
        return false;
    }

    /**
     * Tomcat reads a client's address on first use and caches it, but gets null from a closed connection. Over HTTP/2, a request
     * can outlive its connection, so the address is read before any request starts.
     */
    @Override
    public boolean processSocket(SocketWrapperBase<NioChannel> connection, SocketEvent event, boolean dispatch) {
        connection.getRemoteAddr();
        return super.processSocket(connection, event, dispatch);
    }

    /**
     * Called for a pause, which keeps the port, and before the port is closed. Tomcat would first wake the accepting thread with a
     * connection of its own and wait for it. Clients that connect in those milliseconds are reset after they have sent their
     * request, and cannot tell whether it took effect.
     */
    @Override
    protected void unlockAccept() {
        var port = getServerSocket();
        if (isPaused() || port == null) {
            super.unlockAccept();
            return;
        }
        closing = true;
        try {
            port.close();
        } catch (IOException _) {
            super.unlockAccept();
        }
    }

    @Override
    protected SocketChannel serverSocketAccept() throws Exception {
        try {
            return super.serverSocketAccept();
        } catch (ClosedChannelException e) {
            if (!closing) {
                throw e;
            }
            // Return a placeholder connection for Tomcat to close, because it would log an exception as an error.
            return SocketChannel.open();
        }
    }
}
