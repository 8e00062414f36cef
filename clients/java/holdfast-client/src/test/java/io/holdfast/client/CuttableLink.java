package io.holdfast.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Relays connections to a node on loopback. Once it is cut, it discards all bytes, but keeps the connections open. */
final class CuttableLink implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(Ports.next(), 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile boolean isCut;

    CuttableLink(String node) throws IOException {
        int port = URI.create(node).getPort();
        start(() -> {
            while (true) {
                var client = listener.accept();
                var server = new Socket(InetAddress.getLoopbackAddress(), port);
                sockets.addAll(List.of(client, server));
                start(() -> relay(client, server));
                start(() -> relay(server, client));
            }
        });
    }

    private interface Transfer {
        void run() throws IOException;
    }

    private static void start(Transfer transfer) {
        BackgroundTasks.daemons("link")
                .newThread(() -> {
                    try {
                        transfer.run();
                    } catch (IOException e) {
                        // one of the ends has closed its socket
                    }
                })
                .start();
    }

    private void relay(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        var bytes = new byte[8_192];
        for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
            if (!isCut) {
                to.getOutputStream().write(bytes, 0, count);
            }
        }
        if (!isCut) {
            to.close();
        }
    }

    String address() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    void cut() {
        isCut = true;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
