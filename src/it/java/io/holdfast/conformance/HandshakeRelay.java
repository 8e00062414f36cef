package io.holdfast.conformance;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Relays connections to a TLS server, or answers their handshakes with an alert, as a restarting proxy does. */
final class HandshakeRelay implements AutoCloseable {

    private static final byte[] INTERNAL_ERROR_ALERT = {21, 3, 3, 0, 2, 2, 80};

    private final ServerSocket listener = new ServerSocket(0, 512, InetAddress.getLoopbackAddress());
    private final int target;
    private final BooleanSupplier refuses;
    private final Executor threads;

    HandshakeRelay(int target, BooleanSupplier refuses, Executor threads) throws IOException {
        this.target = target;
        this.refuses = refuses;
        this.threads = threads;
        threads.execute(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                var client = listener.accept();
                threads.execute(() -> serve(client));
            }
        } catch (IOException _) {
            // The relay was closed.
        }
    }

    private void serve(Socket client) {
        try (client) {
            if (refuses.getAsBoolean()) {
                client.getOutputStream().write(INTERNAL_ERROR_ALERT);
                // Closing with unread input would reset the connection before the client has read the alert.
                client.getInputStream().transferTo(OutputStream.nullOutputStream());
                return;
            }
            try (var server = new Socket(InetAddress.getLoopbackAddress(), target)) {
                threads.execute(() -> copy(client, server));
                copy(server, client);
            }
        } catch (IOException _) {
            // Either side may disconnect at any time.
        }
    }

    private static void copy(Socket source, Socket sink) {
        try (sink) {
            sink.setTcpNoDelay(true);
            source.getInputStream().transferTo(sink.getOutputStream());
        } catch (IOException _) {
            // Either side may disconnect at any time.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
