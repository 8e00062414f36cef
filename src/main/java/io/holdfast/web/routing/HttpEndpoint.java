package io.holdfast.web.routing;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.function.BooleanSupplier;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Tomcat's endpoint, except that its port closes as soon as it stops accepting, it retains the address of each client,
 * and it closes new connections for which the node has no memory.
 */
final class HttpEndpoint extends NioEndpoint {

    /** The buffers and objects of an idle connection. */
    private static final long CONNECTION_BYTES = 11L << 10;

    private static final long TLS_CONNECTION_BYTES = 80L << 10;

    private volatile boolean closing;
    private volatile BooleanSupplier hasRoom = () -> true;

    void acceptOnlyIf(BooleanSupplier condition) {
        hasRoom = condition;
    }

    /** The heap that the open connections take, apart from their requests. */
    long connectionBytes() {
        return connections.size() * (isSSLEnabled() ? TLS_CONNECTION_BYTES : CONNECTION_BYTES);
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
