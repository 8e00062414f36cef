package io.holdfast.raft.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.tls.NodeCertificates;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start of a connection: mutual TLS if there are certificates, then the caller's greeting with the name of the method,
 * then the greeting of the other end. A node of the first version gives itself away by beginning with HTTP/2 instead, or
 * by not offering this protocol in its TLS hello (ALPN).
 */
final class Handshake {

    /** What {@link #accept} has found. */
    sealed interface Caller permits Call, GrpcCaller {}

    /** @param socket the socket beneath TLS, whose closing never blocks */
    record Connection(Socket socket, InputStream in, OutputStream out) {

        private Connection(Socket socket, Socket secured) throws IOException {
            this(socket, secured.getInputStream(), secured.getOutputStream());
        }
    }

    /** A caller that waits to be {@link #greet greeted}. */
    record Call(Connection connection, String method) implements Caller {}

    /** @param consumed the bytes that were read to find that out */
    record GrpcCaller(InputStream consumed) implements Caller {}

    private static final String PROTOCOL = "holdfast/1";
    private static final byte[] GREETING = PROTOCOL.getBytes(ISO_8859_1);
    private static final String HTTP_2 = "PRI * HTTP";
    private static final int TLS_HANDSHAKE = 22;
    private static final int TLS_HEAD_BYTES = 5;

    /** Short, because the kernel waits ever longer between its own attempts. */
    private static final int CONNECT_MILLIS = 2_000;

    private static final int GREETING_MILLIS = 10_000;
    private static final Logger LOG = LoggerFactory.getLogger(Handshake.class);

    private Handshake() {}

    /**
     * @param sockets makes a socket for each attempt; the caller closes the last one
     * @return null if the other end speaks gRPC only
     */
    static @Nullable Connection connect(
            Supplier<Socket> sockets, String address, String method, @Nullable NodeCertificates certificates)
            throws IOException {
        var peer = PeerAddress.parse(address);
        var socket = connectToAny(sockets, InetAddress.getAllByName(peer.host()), peer.port());
        prepare(socket);
        var connection = new Connection(socket, certificates == null ? socket : asClient(socket, peer, certificates));

        var bytes = new ByteArrayOutputStream();
        bytes.write(GREETING);
        new DataOutputStream(bytes).writeUTF(method);
        bytes.writeTo(connection.out());
        return Arrays.equals(read(connection.in(), GREETING.length), GREETING) ? connection : null;
    }

    /** A name can have several addresses, of which the node listens at one. */
    static Socket connectToAny(Supplier<Socket> sockets, InetAddress[] addresses, int port) throws IOException {
        for (int i = 0; ; i++) {
            var socket = sockets.get();
            try {
                socket.connect(new InetSocketAddress(addresses[i], port), CONNECT_MILLIS);
                return socket;
            } catch (IOException e) {
                close(socket);
                if (i == addresses.length - 1) {
                    throw e;
                }
            }
        }
    }

    /** @throws IOException if the caller is neither a node nor a gRPC client, or its certificate is refused */
    static Caller accept(Socket socket, @Nullable NodeCertificates certificates) throws IOException {
        prepare(socket);
        var first = read(socket.getInputStream(), GREETING.length);
        if (certificates == null) {
            return new String(first, ISO_8859_1).equals(HTTP_2)
                    ? new GrpcCaller(new ByteArrayInputStream(first))
                    : call(new Connection(socket, socket), first);
        }
        var hello = tlsRecord(first, socket.getInputStream());
        if (!new String(hello, ISO_8859_1).contains(PROTOCOL)) {
            return new GrpcCaller(new ByteArrayInputStream(hello));
        }
        var connection = new Connection(socket, asServer(socket, hello, certificates));
        return call(connection, read(connection.in(), GREETING.length));
    }

    static void greet(Connection connection) throws IOException {
        connection.out().write(GREETING);
    }

    private static Call call(Connection connection, byte[] greeting) throws IOException {
        if (!Arrays.equals(greeting, GREETING)) {
            throw new IOException("the caller does not greet like a node; is TLS on at one end only?");
        }
        return new Call(connection, new DataInputStream(connection.in()).readUTF());
    }

    /** Reads the rest of the TLS record that begins with these bytes. */
    private static byte[] tlsRecord(byte[] first, InputStream in) throws IOException {
        int length = TLS_HEAD_BYTES + ((first[3] & 0xff) << 8 | (first[4] & 0xff));
        if (first[0] != TLS_HANDSHAKE || length < first.length) {
            throw new IOException("the caller does not begin with TLS");
        }
        var whole = Arrays.copyOf(first, length);
        new DataInputStream(in).readFully(whole, first.length, length - first.length);
        return whole;
    }

    // Each connection has a context of its own, so that no session is resumed after the authority has changed.

    private static Socket asClient(Socket socket, PeerAddress peer, NodeCertificates certificates) throws IOException {
        var secured = (SSLSocket)
                certificates.context().getSocketFactory().createSocket(socket, peer.host(), peer.port(), true);
        var parameters = parameters(secured, PROTOCOL, "h2");
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        return secured;
    }

    private static Socket asServer(Socket socket, byte[] hello, NodeCertificates certificates) throws IOException {
        var secured = (SSLSocket)
                certificates.context().getSocketFactory().createSocket(socket, new ByteArrayInputStream(hello), true);
        var parameters = parameters(secured, PROTOCOL);
        parameters.setNeedClientAuth(true);
        secured.setSSLParameters(parameters);
        return secured;
    }

    private static SSLParameters parameters(SSLSocket secured, String... protocols) {
        var parameters = secured.getSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setApplicationProtocols(protocols);
        return parameters;
    }

    private static void prepare(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(GREETING_MILLIS);
    }

    private static byte[] read(InputStream in, int count) throws IOException {
        var bytes = new byte[count];
        new DataInputStream(in).readFully(bytes);
        return bytes;
    }

    static void close(@Nullable Socket socket) {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            LOG.debug("the socket was broken already", e);
        }
    }
}
