package io.holdfast.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** The client side of TLS over another stream. The server's certificate must match the host name. */
final class TlsStream implements ByteStream {

    /** A host that may be sent as the server name: neither an IP address nor a name with a trailing dot. */
    private static final Pattern SERVER_NAME = Pattern.compile("(?![0-9.]+$)[A-Za-z0-9.-]*[A-Za-z0-9]");

    private final ByteStream network;
    private final SSLEngine engine;

    // Between calls, these two are ready to be read from.
    private ByteBuffer received;
    private ByteBuffer decrypted;

    private ByteBuffer encrypted;

    TlsStream(ByteStream network, SSLContext context, String host, int port) {
        this.network = network;
        engine = context.createSSLEngine(host.replaceAll("[\\[\\]]", ""), port);
        engine.setUseClientMode(true);
        var parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        if (SERVER_NAME.matcher(host).matches()) {
            parameters.setServerNames(List.of(new SNIHostName(host)));
        }
        engine.setSSLParameters(parameters);
        received =
                ByteBuffer.allocate(engine.getSession().getPacketBufferSize()).flip();
        decrypted = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize())
                .flip();
        encrypted = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    }

    void handshake() throws IOException, InterruptedException {
        engine.beginHandshake();
        continueHandshake();
    }

    /** Also handles what a server may start later, such as a key update. */
    private void continueHandshake() throws IOException, InterruptedException {
        while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> wrap(ByteBuffer.allocate(0));
                default -> {
                    if (!unwrap()) {
                        throw new SSLHandshakeException("the server closed the connection during the handshake");
                    }
                }
            }
        }
    }

    @Override
    public boolean read(ByteBuffer target) throws IOException, InterruptedException {
        while (!decrypted.hasRemaining()) {
            if (!unwrap()) {
                return false;
            }
            continueHandshake();
        }
        int count = Math.min(decrypted.remaining(), target.remaining());
        target.put(decrypted.slice().limit(count));
        decrypted.position(decrypted.position() + count);
        return true;
    }

    @Override
    public void write(ByteBuffer source) throws IOException, InterruptedException {
        while (source.hasRemaining()) {
            wrap(source);
            continueHandshake();
        }
    }

    private void wrap(ByteBuffer source) throws IOException, InterruptedException {
        var result = engine.wrap(source, encrypted.clear());
        switch (result.getStatus()) {
            case OK -> network.write(encrypted.flip());
            case BUFFER_OVERFLOW -> encrypted = ByteBuffer.allocate(2 * encrypted.capacity());
            default -> throw new SSLException("the TLS connection is closed");
        }
    }

    /** Takes one step towards decrypting a record. Returns false at the end of the stream. */
    private boolean unwrap() throws IOException, InterruptedException {
        var status = engine.unwrap(received, decrypted.compact()).getStatus();
        decrypted.flip();
        return switch (status) {
            case OK -> true;
            case CLOSED -> false;
            case BUFFER_OVERFLOW -> {
                decrypted = enlarge(decrypted);
                yield true;
            }
            case BUFFER_UNDERFLOW -> {
                if (received.remaining() == received.capacity()) {
                    received = enlarge(received);
                }
                boolean isOpen = network.read(received.compact());
                received.flip();
                yield isOpen;
            }
        };
    }

    private static ByteBuffer enlarge(ByteBuffer buffer) {
        return ByteBuffer.allocate(2 * buffer.capacity()).put(buffer).flip();
    }
}
