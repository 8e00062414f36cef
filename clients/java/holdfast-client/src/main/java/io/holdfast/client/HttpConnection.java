package io.holdfast.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;

/** An HTTP/1.1 connection to one node, directly or through a proxy. It carries one request at a time. */
final class HttpConnection {

    final URI node;
    final InetSocketAddress address;
    final TimedSocket socket;
    private final boolean isProxy;

    /** Whether the request in progress is a long poll. */
    volatile boolean isLongPoll;

    /** When the last response was complete, as a {@link System#nanoTime()}. */
    volatile long idleSinceNanos;

    private ByteStream stream;
    private ResponseReader responses;

    /** Precedes each request target: the node's address for a proxy that forwards requests, otherwise its path. */
    private final String targetPrefix;

    private boolean isReusable;

    HttpConnection(URI node, InetSocketAddress address, boolean isProxy, TimedSocket socket) {
        this.node = node;
        this.address = address;
        this.isProxy = isProxy;
        this.socket = socket;
        targetPrefix = isProxy && !isSecure(node) ? node.toString() : node.getRawPath();
    }

    static boolean isSecure(URI node) {
        return node.getScheme().equals("https");
    }

    static int port(URI node) {
        return node.getPort() >= 0 ? node.getPort() : isSecure(node) ? 443 : 80;
    }

    /**
     * Prepares the connected socket for requests.
     *
     * @param tls null for plain HTTP
     */
    void open(SSLContext tls) throws IOException, InterruptedException {
        stream = socket;
        if (tls != null) {
            if (isProxy) {
                openTunnel();
            }
            var secured = new TlsStream(socket, tls, node.getHost(), port(node));
            secured.handshake();
            stream = secured;
        }
        responses = new ResponseReader(stream);
    }

    private void openTunnel() throws IOException, InterruptedException {
        var authority = node.getHost() + ":" + port(node);
        var request = "CONNECT " + authority + " HTTP/1.1\r\nHost: " + authority + "\r\n\r\n";
        socket.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
        int status = new ResponseReader(socket).readHead(node).status();
        if (status >= 300) {
            throw new ConnectException("the proxy refused a tunnel to " + authority + " with status " + status);
        }
    }

    Reply exchange(Request request) throws IOException, InterruptedException {
        isReusable = false;
        try {
            stream.write(request.toHttp(targetPrefix, node.getRawAuthority()));
        } catch (HttpTimeoutException e) {
            throw e;
        } catch (IOException e) {
            return earlyResponse(e);
        }
        var reply = responses.read(node);
        isReusable = responses.isReusable();
        return reply;
    }

    /** A server may reject a request and close the connection without reading the whole body. */
    private Reply earlyResponse(IOException writeFailure) throws IOException, InterruptedException {
        try {
            return responses.read(node);
        } catch (IOException e) {
            e.addSuppressed(writeFailure);
            throw e;
        }
    }

    boolean isReusable() {
        return isReusable;
    }
}
