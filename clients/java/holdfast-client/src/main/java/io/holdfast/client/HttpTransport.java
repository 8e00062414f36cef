package io.holdfast.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;

/** Sends single HTTP requests, and owns the JDK's HTTP client with its threads and sockets. */
final class HttpTransport implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private final ExecutorService threads = Executors.newCachedThreadPool(BackgroundTasks.daemons("holdfast-http"));
    private final Set<Exchange> exchanges = ConcurrentHashMap.newKeySet();
    private final HttpClient http;
    private volatile boolean closed;

    /** @param tls null for the JVM's default */
    HttpTransport(SSLContext tls) {
        // With HTTP/1.1 each long poll has its own connection and delays no other request.
        var builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .executor(threads);
        http = (tls == null ? builder : builder.sslContext(tls)).build();
    }

    /** Sends a request to one node, and waits for the complete response. */
    Reply send(URI node, Request request, long timeoutNanos, Wait wait) throws IOException, InterruptedException {
        long end = System.nanoTime() + timeoutNanos;
        boolean interrupted = !wait.isInterruptible() && Thread.interrupted();
        try {
            while (true) {
                try {
                    return exchange(node, request, end, wait);
                } catch (InterruptedException e) {
                    if (wait.isInterruptible()) {
                        throw e;
                    }
                    interrupted = true; // the JDK has cancelled the request; resend it with the same idempotency key
                }
            }
        } catch (ConnectException | HttpConnectTimeoutException | SSLHandshakeException e) {
            throw interrupted ? new IOException("an interrupted attempt may have reached the node", e) : e;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Reply exchange(URI node, Request request, long endNanos, Wait wait)
            throws IOException, InterruptedException {
        var message = request.toHttp(node, Duration.ofNanos(Math.max(1, endNanos - System.nanoTime())));
        var exchange = new Exchange(node, !request.hold.isZero());
        exchanges.add(exchange);
        try {
            if (closed) {
                throw new ClientClosedException();
            }
            if (exchange.isLongPoll) {
                sendAbortably(message, exchange);
            } else {
                http.send(message, exchange::onHeaders);
            }
            if (!wait.await(exchange.reply, endNanos - System.nanoTime())) {
                throw new HttpTimeoutException("the response timed out");
            }
            return exchange.reply.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } finally {
            exchange.abort("the request was abandoned");
            exchanges.remove(exchange);
            shutDownIfIdle();
        }
    }

    /**
     * Only an asynchronous request can be cancelled by another thread, but it costs more thread switches. The JDK
     * completes its future in the common pool, which may be busy, so the response is taken from the exchange.
     */
    private void sendAbortably(HttpRequest message, Exchange exchange) {
        var sent = http.sendAsync(message, exchange::onHeaders);
        sent.whenComplete((response, problem) -> {
            if (problem != null) {
                exchange.onError(problem);
            }
        });
        exchange.reply.whenComplete((reply, problem) -> {
            if (problem != null) {
                sent.cancel(true);
            }
        });
    }

    /** Fails the long polls at a node, so that they are retried at another. */
    void abortLongPolls(URI node) {
        exchanges.stream()
                .filter(exchange -> exchange.isLongPoll && exchange.node.equals(node))
                .forEach(exchange -> exchange.abort("the node does not respond to probes"));
    }

    /** Aborts long polls. Threads and sockets are released as soon as the last request has returned. */
    @Override
    public void close() {
        closed = true;
        exchanges.stream()
                .filter(exchange -> exchange.isLongPoll)
                .forEach(exchange -> exchange.abort("the client was closed"));
        shutDownIfIdle();
    }

    /** The selector thread also enforces timeouts, so on Java 17 a request that outlived it would never return. */
    private void shutDownIfIdle() {
        if (!closed || !exchanges.isEmpty() || threads.isShutdown()) {
            return;
        }
        try {
            HttpClient.class.getMethod("shutdownNow").invoke(http);
        } catch (ReflectiveOperationException e) {
            interruptSelector();
        }
        threads.shutdown();
    }

    /**
     * Before Java 21 an HTTP client cannot be closed, but its selector thread closes all connections when interrupted. The
     * thread's name contains the id with which the client's string form ends. If a JDK names it differently, the thread
     * ends when the client is garbage collected.
     */
    private void interruptSelector() {
        var name = http.toString().replaceFirst(".*\\((\\d+)\\)", "HttpClient-$1-SelectorManager");
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(name))
                .forEach(Thread::interrupt);
    }
}
