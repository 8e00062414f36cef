package io.holdfast.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Blocks the connections that a node of a {@link LocalCluster} opens to a port, but not those in the other direction. */
final class PeerLinks {

    /** How an attempt to connect fails, named after the actions of a packet filter. */
    enum Filter {
        DROP,
        REJECT
    }

    private record Link(String from, int port) {}

    private final Map<Link, Filter> blocked = new ConcurrentHashMap<>();
    private final Set<FilteredSocket> open = ConcurrentHashMap.newKeySet();

    /** Creates the sockets with which the node connects to its peers. */
    Supplier<Socket> socketsOf(String node) {
        return () -> new FilteredSocket(node);
    }

    /** Also breaks the established connections. */
    void block(String from, int port, Filter filter) {
        var link = new Link(from, port);
        blocked.put(link, filter);
        open.stream().filter(socket -> link.equals(socket.link)).forEach(FilteredSocket::close);
    }

    /** Permits all connections from the node and to its port. */
    void heal(String node, int port) {
        blocked.keySet().removeIf(link -> link.from().equals(node) || link.port() == port);
    }

    private final class FilteredSocket extends Socket {

        private final String from;
        private final CountDownLatch closed = new CountDownLatch(1);
        private volatile Link link;

        private FilteredSocket(String from) {
            super(Proxy.NO_PROXY);
            this.from = from;
        }

        @Override
        public void connect(SocketAddress address, int timeoutMillis) throws IOException {
            link = new Link(from, ((InetSocketAddress) address).getPort());
            open.add(this);
            switch (blocked.get(link)) {
                case null -> super.connect(address, timeoutMillis);
                case REJECT -> throw new ConnectException("Connection refused");
                case DROP -> {
                    awaitClose(timeoutMillis);
                    throw new SocketTimeoutException("Connect timed out");
                }
            }
        }

        private void awaitClose(int timeoutMillis) throws IOException {
            try {
                if (closed.await(timeoutMillis, TimeUnit.MILLISECONDS)) {
                    throw new IOException("Socket closed");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException(e);
            }
        }

        @Override
        public void close() {
            open.remove(this);
            closed.countDown();
            try {
                super.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
