package io.holdfast.raft.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.runtime.PeerNames;
import io.holdfast.security.tls.NodeCertificates;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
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
 * then the greeting of the other end.
 */
final class Handshake {

    /** @param socket the socket beneath TLS, whose closing never blocks */
    record Connection(Socket socket, InputStream in, OutputStream out) {

        private Connection(Socket socket, Socket secured) throws IOException {
            this(socket, secured.getInputStream(), secured.getOutputStream());
        }
    }

    /** An accepted call that is waiting for the {@link #greet handshake reply}. */
    record Call(Connection connection, String method) {}

    private static final String PROTOCOL = "holdfast/1";
    private static final byte[] GREETING = PROTOCOL.getBytes(ISO_8859_1);

    /** The connect timeout is short, because the kernel backs off exponentially between its own attempts. */
    private static final int CONNECT_MILLIS = 2_000;

    static final int GREETING_MILLIS = 10_000;
    private static final Logger LOG = LoggerFactory.getLogger(Handshake.class);

    private Handshake() {}

    /** @param sockets makes a socket for each attempt; the caller closes the last one */
    static Connection connect(
            Supplier<Socket> sockets, String address, String method, @Nullable NodeCertificates certificates)
            throws IOException {
        var peer = PeerAddress.parse(address);
        var socket = connectToAny(sockets, PeerNames.of(peer.host()), peer.port());
        prepare(socket);
        var connection = new Connection(socket, certificates == null ? socket : asClient(socket, peer, certificates));

        var bytes = new ByteArrayOutputStream();
        bytes.write(GREETING);
        new DataOutputStream(bytes).writeUTF(method);
        bytes.writeTo(connection.out());
        requireGreeting(connection);
        return connection;
    }

    /** A name can resolve to several addresses, and the node may listen on only one of them. */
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

    /** @throws IOException if the caller is not a node, or its certificate is refused */
    static Call accept(Socket socket, @Nullable NodeCertificates certificates) throws IOException {
        prepare(socket);
        var connection = new Connection(socket, certificates == null ? socket : asServer(socket, certificates));
        requireGreeting(connection);
        return new Call(connection, new DataInputStream(connection.in()).readUTF());
    }

    static void greet(Connection connection) throws IOException {
        connection.out().write(GREETING);
    }

    private static void requireGreeting(Connection connection) throws IOException {
        if (!Arrays.equals(read(connection.in(), GREETING.length), GREETING)) {
            throw new ProtocolException("the remote end did not send a Holdfast handshake");
        }
    }

    // Each connection has its own context, so that no session is resumed after the authority has changed.

    private static Socket asClient(Socket socket, PeerAddress peer, NodeCertificates certificates) throws IOException {
        var secured = (SSLSocket)
                certificates.context().getSocketFactory().createSocket(socket, peer.host(), peer.port(), true);
        var parameters = parameters(secured);
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        return secured;
    }

    private static Socket asServer(Socket socket, NodeCertificates certificates) throws IOException {
        var secured = (SSLSocket) certificates.context().getSocketFactory().createSocket(socket, null, true);
        var parameters = parameters(secured);
        parameters.setNeedClientAuth(true);
        secured.setSSLParameters(parameters);
        return secured;
    }

    private static SSLParameters parameters(SSLSocket secured) {
        var parameters = secured.getSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setApplicationProtocols(new String[] {PROTOCOL});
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
            LOG.debug("cannot close a broken socket", e);
        }
    }
}
