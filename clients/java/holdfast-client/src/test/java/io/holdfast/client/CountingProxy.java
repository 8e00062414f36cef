package io.holdfast.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.atomic.AtomicInteger;

/** Relays TCP connections to a node on loopback, and counts those that are open. */
final class CountingProxy implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(Ports.next(), 500, InetAddress.getLoopbackAddress());
    private final AtomicInteger connections = new AtomicInteger();

    CountingProxy(String node) throws IOException {
        int port = URI.create(node).getPort();
        Waits.async(() -> {
            while (true) {
                relay(server.accept(), new Socket(InetAddress.getLoopbackAddress(), port));
            }
        });
    }

    private void relay(Socket client, Socket node) {
        connections.incrementAndGet();
        Waits.async(() -> copy(node, client));
        Waits.async(() -> {
            try {
                return copy(client, node);
            } finally {
                connections.decrementAndGet();
            }
        });
    }

    private static long copy(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            return from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    String address() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    int connections() {
        return connections.get();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
