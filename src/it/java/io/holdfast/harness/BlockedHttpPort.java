package io.holdfast.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Uses up the connection limit of a local node, until it is closed. Existing connections keep working. The node ends
 * the blockage itself after its {@code server.tomcat.keep-alive-timeout} or, with TLS, its {@code connection-timeout}.
 */
public final class BlockedHttpPort implements AutoCloseable {

    private static final String REQUEST = "GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private final List<Socket> connections = new ArrayList<>();

    /** @param limit the node's {@code server.tomcat.max-connections} */
    public BlockedHttpPort(URI node, int limit) {
        try {
            while (connections.size() < limit) {
                var connection = new Socket(InetAddress.getLoopbackAddress(), node.getPort());
                connections.add(connection);
                if (node.getScheme().equals("http")) {
                    connection.getOutputStream().write(REQUEST.getBytes(StandardCharsets.US_ASCII));
                }
            }
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            for (var connection : connections) {
                connection.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
