package io.holdfast.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * Sends single HTTP requests on the caller's thread, and keeps their connections for reuse. The JDK's HTTP client passes
 * each request between several threads, which costs more than the request itself.
 */
final class HttpTransport implements AutoCloseable {

    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Half the time after which a node closes an idle connection. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The JDK reports the peer's alerts only as text. */
    private static final Pattern TLS_MISMATCH = Pattern.compile(
            "fatal alert: (\\w*certificate|unknown_ca|protocol_version)|[Uu]nrecognized (SSL message|record version)");

    /** Looks up the addresses of a host. */
    interface Resolver {
        List<InetSocketAddress> resolve(String host, int port) throws UnknownHostException;
    }

    private final Resolver resolver;
    private final Supplier<SSLContext> tls;
    private final ProxySelector proxies = ProxySelector.getDefault();
    private final Set<HttpConnection> busy = ConcurrentHashMap.newKeySet();

    /** The idle connections of each node, the most recently used first. */
    private final Map<URI, Deque<HttpConnection>> idle = new ConcurrentHashMap<>();

    /** The address of each node that failed last. New connections try it last. */
    private final Map<URI, InetSocketAddress> failedAddresses = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /** @param tls returns null for the JVM's default */
    HttpTransport(Supplier<SSLContext> tls) {
        this(
                tls,
                (host, port) -> Arrays.stream(InetAddress.getAllByName(host))
                        .map(address -> new InetSocketAddress(address, port))
                        .toList());
    }

    HttpTransport(Supplier<SSLContext> tls, Resolver resolver) {
        this.tls = tls;
        this.resolver = resolver;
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
        if (closed) {
            throw new ClientClosedException();
        }
        // A balancer may have tied the idle connections to the same frozen node as an attempt that is still open.
        int earlierAttempts = Math.max(0, request.overlappingAttempt - 1);
        var reused = earlierAttempts == 0 ? takeIdle(node) : null;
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
        try {
            return sendOnNewConnection(node, request, earlierAttempts, end, wait);
        } catch (ConnectException | SSLHandshakeException e) {
            // If only new connections fail, as during an outage of the DNS, keepalives depend on the established ones.
            var established = earlierAttempts > 0 ? takeIdle(node) : null;
            if (established == null) {
                throw e;
            }
            return exchange(established, false, request, end, wait);
        }
    }

    private Reply sendOnNewConnection(URI node, Request request, int skippedAddresses, long end, Wait wait)
            throws IOException, InterruptedException {
        var proxy = proxy(node);
        IOException mismatch = null; // explains more than the refusal of another address
        var resolved = addresses(node, proxy, end, wait);
        Collections.rotate(resolved, -skippedAddresses);
        for (var addresses = resolved.iterator(); ; ) {
            var connection = new HttpConnection(node, addresses.next(), proxy != null, new TimedSocket());
            try {
                return exchange(connection, true, request, end, wait);
            } catch (ConnectException | SSLHandshakeException e) {
                mismatch = isTlsMismatch(e) ? e : mismatch;
                if (!addresses.hasNext() || end - System.nanoTime() <= 0) {
                    throw mismatch == null ? e : mismatch;
                }
            }
        }
    }

    /** Returns whether {@link #send} failed because the connection, the handshake or the response took too long. */
    static boolean isTimeout(Throwable failure) {
        return failure instanceof HttpTimeoutException || failure.getCause() instanceof HttpTimeoutException;
    }

    /** Returns whether {@link #send} failed because a certificate was rejected or the peer does not speak TLS. */
    static boolean isTlsMismatch(Throwable failure) {
        if (failure instanceof SSLException
                && TLS_MISMATCH.matcher(String.valueOf(failure.getMessage())).find()) {
            return true;
        }
        return failure != null && (failure instanceof CertificateException || isTlsMismatch(failure.getCause()));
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
                open(connection, endNanos - System.nanoTime(), request.hold.toNanos(), wait);
            }
            connection.socket.limit(endNanos, wait.isInterruptible());
            var reply = connection.exchange(request);
            isReusable = connection.isReusable();
            return reply;
        } catch (ConnectException | SSLHandshakeException e) { // says nothing about the idle connections
            failedAddresses.put(connection.node, connection.address);
            throw e;
        } catch (IOException e) {
            avoid(connection);
            throw e;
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

    private void open(HttpConnection connection, long timeoutNanos, long holdNanos, Wait wait)
            throws IOException, InterruptedException {
        var node = connection.node;
        long begin = System.nanoTime();
        long connectNanos = Math.min(CONNECT_NANOS, timeoutNanos);
        try {
            connection.socket.limit(begin + connectNanos, wait.isInterruptible());
            connection.socket.connect(connection.address);
            // Many concurrent handshakes are slow, and restarting them would only add to the load.
            connection.socket.limit(begin + Math.max(connectNanos, timeoutNanos - holdNanos), wait.isInterruptible());
            connection.open(HttpConnection.isSecure(node) ? tlsContext() : null);
        } catch (ConnectException | SSLHandshakeException e) {
            throw e;
        } catch (IOException e) {
            throw notConnected(node, e);
        }
    }

    private static ConnectException notConnected(URI node, Throwable cause) {
        return (ConnectException) new ConnectException("cannot connect to " + node + ": " + cause).initCause(cause);
    }

    /** Makes the next request use a new connection, for which a load balancer or the DNS may provide another node. */
    void reconnect(URI node) {
        var latest = idle(node).peekFirst();
        if (latest != null) {
            avoid(latest);
        }
    }

    /** What has broken one connection, such as the failover of a load balancer, has probably broken the idle ones too. */
    private void avoid(HttpConnection failed) {
        failedAddresses.put(failed.node, failed.address);
        closeAll(idle(failed.node));
    }

    /** Returns the HTTP proxy that the JVM's settings name for the node, or null. */
    private InetSocketAddress proxy(URI node) {
        var choices = proxies == null ? null : proxies.select(node);
        return choices == null || choices.isEmpty() || choices.get(0).type() != Proxy.Type.HTTP
                ? null
                : (InetSocketAddress) choices.get(0).address();
    }

    /** Returns the addresses to try. They are looked up on another thread, because a lookup has no timeout. */
    private List<InetSocketAddress> addresses(URI node, InetSocketAddress proxy, long endNanos, Wait wait)
            throws ConnectException, InterruptedException {
        var lookup = new CompletableFuture<List<InetSocketAddress>>();
        Runnable task = () -> {
            try {
                lookup.complete(
                        proxy == null
                                ? resolver.resolve(node.getHost(), HttpConnection.port(node))
                                : resolver.resolve(proxy.getHostString(), proxy.getPort()));
            } catch (UnknownHostException e) {
                lookup.completeExceptionally(e);
            }
        };
        BackgroundTasks.daemons("holdfast-lookup").newThread(task).start();
        if (!wait.await(lookup, Math.min(CONNECT_NANOS, endNanos - System.nanoTime()))) {
            throw notConnected(node, new HttpTimeoutException("the lookup of the host name timed out"));
        }
        try {
            var addresses = new ArrayList<>(lookup.join());
            Collections.rotate(addresses, -1 - addresses.indexOf(failedAddresses.get(node)));
            return addresses;
        } catch (CompletionException e) {
            throw notConnected(node, e.getCause());
        }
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
        idle.values().forEach(HttpTransport::closeAll);
    }

    private static void closeAll(Deque<HttpConnection> connections) {
        for (var next = connections.poll(); next != null; next = connections.poll()) {
            next.socket.close();
        }
    }
}
