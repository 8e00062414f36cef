package io.holdfast.web.routing;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import org.apache.tomcat.util.net.NioEndpoint;

/**
 * Tomcat's endpoint, except that its port closes as soon as it stops accepting. Tomcat would first wake the accepting thread with
 * a connection of its own and wait for it. Clients that connect in those milliseconds are reset after they have sent their
 * request, and cannot tell whether it took effect.
 */
final class PromptlyClosingEndpoint extends NioEndpoint {

    private volatile boolean closing;

    /** Called for a pause, which keeps the port, and before the port is closed. */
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
