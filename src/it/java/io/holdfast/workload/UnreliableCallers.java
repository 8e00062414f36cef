package io.holdfast.workload;

import io.holdfast.harness.ClientAccess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLSocket;

/** Sends requests to one node over TLS, and abandons or damages them. */
public final class UnreliableCallers implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final URI node;
    private final ClientAccess access;
    private final HttpClient.Version version;
    private final HttpClient client;
    private final Random random = new Random(Long.getLong("seed", 1));

    public UnreliableCallers(URI node, ClientAccess access, HttpClient.Version version) {
        this.node = node;
        this.access = access;
        this.version = version;
        client = access.client().version(version).build();
    }

    /** Cancels the request after this time, and returns whether it was still unanswered. */
    public boolean abandon(HttpRequest request, Duration timeout) throws InterruptedException {
        var response = client.sendAsync(request, BodyHandlers.discarding());
        try {
            response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return false;
        } catch (ExecutionException _) {
            return false;
        } catch (TimeoutException _) {
            return response.cancel(true) || response.isCompletedExceptionally();
        }
    }

    /** Cancels the request within a few milliseconds, while the node may be calling another service for it. */
    public void abandonAtOnce(HttpRequest request) throws InterruptedException {
        abandon(request, Duration.ofMillis(random.nextInt(1, 50)));
    }

    /**
     * Cancels the request as soon as it has increased the counter of another service. Unlike {@link #abandonAtOnce}, this
     * reaches that service however long the TLS handshake takes.
     */
    public void abandonOnCall(HttpRequest request, LongSupplier calls) throws InterruptedException {
        long before = calls.getAsLong();
        var response = client.sendAsync(copyOf(request).timeout(TIMEOUT).build(), BodyHandlers.discarding());
        while (!response.isDone() && calls.getAsLong() == before) {
            Thread.sleep(1);
        }
        response.cancel(true);
    }

    /** Declares a longer body than it sends, and returns whether the request has failed. */
    public boolean cutOffUpload(HttpRequest request) throws InterruptedException {
        var part = BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[20_000]));
        var truncated = copyOf(request).method(request.method(), BodyPublishers.fromPublisher(part, 40_000));
        return statusOf(truncated) / 100 != 2;
    }

    /** Closes the response as soon as its headers have arrived, and returns whether it was successful until then. */
    public boolean cutOffDownload(HttpRequest request) throws InterruptedException {
        return statusOf(copyOf(request)) == 200;
    }

    /** Sends bytes that are not HTTP, an invalid body and an invalid parameter. Returns whether the latter got 400. */
    public boolean malform(HttpRequest request) throws InterruptedException, IOException {
        try (var socket = (SSLSocket) access.trust().getSocketFactory().createSocket(node.getHost(), node.getPort())) {
            var parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {version == HttpClient.Version.HTTP_2 ? "h2" : "http/1.1"});
            socket.setSSLParameters(parameters);
            socket.getOutputStream().write("GET /\0 HTTP/9\r\n:\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        }
        return statusOf(copyOf(request).method(request.method(), BodyPublishers.ofString("{"))) == 400
                && statusOf(copyOf(request).uri(URI.create(request.uri() + "?wait=%00"))) == 400;
    }

    /** Returns 0 if the request fails without a response. */
    private int statusOf(HttpRequest.Builder request) throws InterruptedException {
        try {
            var response = client.send(request.timeout(TIMEOUT).build(), BodyHandlers.ofInputStream());
            response.body().close();
            return response.statusCode();
        } catch (IOException _) {
            return 0;
        }
    }

    private static HttpRequest.Builder copyOf(HttpRequest request) {
        return HttpRequest.newBuilder(request, (_, _) -> true);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
