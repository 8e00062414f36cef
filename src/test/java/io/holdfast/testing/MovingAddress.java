package io.holdfast.testing;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP proxy whose target can be changed, to simulate a host name that moves in a failover. */
public final class MovingAddress implements Closeable {

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private volatile int target;

    /** Connections of an earlier generation no longer forward data. */
    private final AtomicInteger generation = new AtomicInteger();

    public MovingAddress(int target) throws IOException {
        this.target = target;
        Thread.ofVirtual().start(this::accept);
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Sends new connections to another port; existing ones stay. */
    public void moveTo(int other) {
        target = other;
    }

    /** Stops forwarding on existing connections without closing them, as if the target machine had crashed. */
    public void silenceConnections() {
        generation.incrementAndGet();
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                var client = server.accept();
                var there = new Socket(InetAddress.getLoopbackAddress(), target);
                Thread.ofVirtual().start(() -> copy(client, there));
                Thread.ofVirtual().start(() -> copy(there, client));
            } catch (IOException _) {
                // closed, or the target is down: the client will notice
            }
        }
    }

    private void copy(Socket from, Socket to) {
        int own = generation.get();
        try (from;
                to) {
            var buffer = new byte[8_192];
            for (int count = from.getInputStream().read(buffer);
                    count >= 0;
                    count = from.getInputStream().read(buffer)) {
                if (own == generation.get()) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        } catch (IOException _) {
            // one side has closed, so the other is closed too
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
