package io.holdfast.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.security.NoSuchAlgorithmException;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;

/**
 * Sends single HTTP requests on the caller's thread, and keeps their connections for reuse. The JDK's HTTP client passes
 * each request between several threads, which costs more than the request itself.
 */
final class HttpTransport implements AutoCloseable {

    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Half the time after which a node closes an idle connection. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Supplier<SSLContext> tls;
    private final ProxySelector proxies = ProxySelector.getDefault();
    private final SocketPoller poller = new SocketPoller();
    private final Set<HttpConnection> busy = ConcurrentHashMap.newKeySet();

    /** The idle connections of each node, the most recently used first. */
    private final Map<URI, Deque<HttpConnection>> idle = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /** @param tls returns null for the JVM's default */
    HttpTransport(Supplier<SSLContext> tls) {
        this.tls = tls;
    }

    /**
     * Sends a request to one node, and waits for the complete response. A change is never sent twice.
     *
     * @throws ConnectException if the request was not sent; so does {@link SSLHandshakeException}
     */
    Reply send(URI node, Request request, long timeoutNanos, Wait wait) throws IOException, InterruptedException {
        long end = System.nanoTime() + timeoutNanos;
        wait.checkInterrupt();
        request.requireValid();
        var reused = takeIdle(node);
        if (reused != null) {
            try {
                return exchange(reused, false, request, end, wait);
            } catch (IOException e) {
                // The peer may have closed the connection just as the request was sent.
                if (request.isChange() || !request.hold.isZero() || e instanceof HttpTimeoutException) {
                    throw e;
                }
            }
        }
        return exchange(new HttpConnection(node, new TimedSocket(poller)), true, request, end, wait);
    }

    /** Returns whether {@link #send} failed because the connection, the handshake or the response took too long. */
    static boolean isTimeout(Throwable failure) {
        return failure instanceof HttpTimeoutException || failure.getCause() instanceof HttpTimeoutException;
    }

    private Reply exchange(HttpConnection connection, boolean isNew, Request request, long endNanos, Wait wait)
            throws IOException, InterruptedException {
        connection.isLongPoll = !request.hold.isZero();
        busy.add(connection);
        boolean isReusable = false;
        try {
            if (closed) {
                throw new ClientClosedException();
            }
            if (isNew) {
                open(connection, Math.min(CONNECT_NANOS, endNanos - System.nanoTime()), wait);
            }
            connection.socket.limit(endNanos, wait.isInterruptible());
            var reply = connection.exchange(request);
            isReusable = connection.isReusable();
            return reply;
        } finally {
            connection.socket.restoreInterrupt();
            // An aborted connection has been removed already.
            if (busy.remove(connection) && isReusable) {
                keep(connection);
            } else {
                connection.socket.close();
            }
            if (closed) {
                closeIdle();
            }
        }
    }

    private void open(HttpConnection connection, long timeoutNanos, Wait wait)
            throws IOException, InterruptedException {
        var node = connection.node;
        connection.socket.limit(System.nanoTime() + timeoutNanos, wait.isInterruptible());
        try {
            var proxy = proxy(node);
            var address = proxy == null
                    ? resolve(node.getHost(), HttpConnection.port(node), timeoutNanos, wait)
                    : resolve(proxy.getHostString(), proxy.getPort(), timeoutNanos, wait);
            connection.open(address, proxy != null, HttpConnection.isSecure(node) ? tlsContext() : null);
        } catch (ConnectException | SSLHandshakeException e) {
            throw e;
        } catch (IOException e) {
            throw (ConnectException) new ConnectException("cannot connect to " + node + ": " + e).initCause(e);
        }
    }

    /** Returns the HTTP proxy that the JVM's settings name for the node, or null. */
    private InetSocketAddress proxy(URI node) {
        var choices = proxies == null ? null : proxies.select(node);
        return choices == null || choices.isEmpty() || choices.get(0).type() != Proxy.Type.HTTP
                ? null
                : (InetSocketAddress) choices.get(0).address();
    }

    /** Looks up a name on another thread, because a lookup has no timeout and cannot be interrupted. */
    private static InetSocketAddress resolve(String host, int port, long timeoutNanos, Wait wait)
            throws UnknownHostException, InterruptedException {
        var lookup = CompletableFuture.supplyAsync(
                () -> new InetSocketAddress(host, port),
                task -> BackgroundTasks.daemons("holdfast-lookup")
                        .newThread(task)
                        .start());
        if (!wait.await(lookup, timeoutNanos) || lookup.join().isUnresolved()) {
            throw new UnknownHostException(host);
        }
        return lookup.join();
    }

    private SSLContext tlsContext() throws IOException {
        try {
            var context = tls.get();
            return context == null ? SSLContext.getDefault() : context;
        } catch (RuntimeException e) {
            throw new IOException("the source of the TLS context failed: " + e, e);
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("the JVM has no default TLS context; check the javax.net.ssl properties", e);
        }
    }

    private HttpConnection takeIdle(URI node) {
        var connections = idle(node);
        for (var next = connections.pollFirst(); next != null; next = connections.pollFirst()) {
            if (!hasExpired(next) && next.socket.isQuiet()) {
                return next;
            }
            next.socket.close();
        }
        return null;
    }

    private void keep(HttpConnection connection) {
        var connections = idle(connection.node);
        connection.idleSinceNanos = System.nanoTime();
        connections.addFirst(connection);
        for (var oldest = connections.peekLast();
                oldest != null && hasExpired(oldest) && connections.removeLastOccurrence(oldest);
                oldest = connections.peekLast()) {
            oldest.socket.close();
        }
    }

    private Deque<HttpConnection> idle(URI node) {
        return idle.computeIfAbsent(node, first -> new ConcurrentLinkedDeque<>());
    }

    private static boolean hasExpired(HttpConnection connection) {
        return System.nanoTime() - connection.idleSinceNanos > IDLE_NANOS;
    }

    /** Fails the long polls at a node, so that they are retried at another. */
    void abortLongPolls(URI node) {
        busy.stream().filter(connection -> connection.node.equals(node)).forEach(this::abortLongPoll);
    }

    private void abortLongPoll(HttpConnection connection) {
        if (connection.isLongPoll && busy.remove(connection)) {
            connection.socket.close();
        }
    }

    /** Aborts long polls. The connection of any other request is closed when the request returns. */
    @Override
    public void close() {
        closed = true;
        busy.forEach(this::abortLongPoll);
        closeIdle();
    }

    private void closeIdle() {
        for (var connections : idle.values()) {
            for (var next = connections.poll(); next != null; next = connections.poll()) {
                next.socket.close();
            }
        }
        if (busy.isEmpty()) {
            poller.close();
        }
    }
}
