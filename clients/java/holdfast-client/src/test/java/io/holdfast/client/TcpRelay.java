package io.holdfast.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Relays connections to a node on loopback. Once it is cut, it discards all bytes, but keeps the connections open. */
public final class TcpRelay implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(Ports.next(), 500, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile boolean isCut;

    public TcpRelay(String node) throws IOException {
        this(node, 0);
    }

    /** @param delayMillis how long each new connection waits before its first bytes are relayed */
    TcpRelay(String node, long delayMillis) throws IOException {
        int port = URI.create(node).getPort();
        Waits.async(() -> {
            while (true) {
                relay(listener.accept(), new Socket(InetAddress.getLoopbackAddress(), port), delayMillis);
            }
        });
    }

    private void relay(Socket client, Socket node, long delayMillis) {
        sockets.addAll(List.of(client, node));
        Waits.async(() -> {
            Waits.sleep(delayMillis);
            return copy(client, node);
        });
        Waits.async(() -> copy(node, client));
    }

    private Void copy(Socket from, Socket to) throws IOException {
        try {
            to.setTcpNoDelay(true);
            var bytes = new byte[8_192];
            for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
                if (!isCut) {
                    to.getOutputStream().write(bytes, 0, count);
                }
            }
            return null;
        } finally {
            if (!isCut) {
                sockets.removeAll(List.of(from, to));
                from.close();
                to.close();
            }
        }
    }

    /** Returns the number of open connections. */
    int connections() {
        return sockets.size() / 2;
    }

    public String address() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    public void cut() {
        isCut = true;
    }

    /** Relays again. The bytes that were discarded stay lost. */
    public void heal() {
        isCut = false;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
