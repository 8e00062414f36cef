package io.holdfast.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Creates and tracks the sockets with which an embedded node calls its peers. */
final class NodeSockets implements Supplier<Socket> {

    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    @Override
    public Socket get() {
        return new Socket(Proxy.NO_PROXY) {
            @Override
            public void connect(SocketAddress peer, int timeoutMillis) throws IOException {
                // Binding first makes the port known before a relay accepts the connection.
                bind(new InetSocketAddress(0));
                open.add(this);
                if (closed) {
                    close();
                }
                super.connect(peer, timeoutMillis);
            }

            @Override
            public void close() throws IOException {
                open.remove(this);
                super.close();
            }
        };
    }

    boolean isOpenAt(int localPort) {
        return open.stream().anyMatch(socket -> socket.getLocalPort() == localPort);
    }

    /** Closes all connections, and makes new ones fail. */
    void close() {
        closed = true;
        for (var socket : open) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
