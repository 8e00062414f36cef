package io.holdfast.web.routing;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.runtime.CircuitBreakers;
import io.holdfast.runtime.PeerNames;
import io.holdfast.web.Api;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestMemory;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Forwards a mutation to the leader, for clients that cannot follow a redirect.
 *
 * <p>If the leader cannot be reached, has lost leadership, or does not know the outcome, the request is retried, at
 * the next leader as soon as there is one, until {@code holdfast.leader-wait} has passed. Every forwarded request has
 * an idempotency key, so it takes effect once however often it arrives. No other layer retries.
 *
 * <p>A circuit breaker stops requests to a node that keeps failing. Requests that wait, such as for a lock, say
 * nothing about the health of the leader, so they bypass the circuit breaker and have a bulkhead of their own: they
 * can never crowd out the request that would unblock them.
 */
public final class Forwarder implements AutoCloseable {

    private static final int UNAUTHORIZED = 401;
    private static final int SERVICE_UNAVAILABLE = 503;
    private static final int GATEWAY_TIMEOUT = 504;

    /** Pause between two attempts at the same node; doubled after each attempt. */
    private static final Duration PAUSE_FIRST = Duration.ofMillis(50);

    private static final Duration PAUSE_MAX = Duration.ofMillis(400);

    /** The heap for a connection to the leader and an exchange on it. */
    private static final long EXCHANGE_BYTES = 40L << 10;

    private static final long UNCHARGED_BYTES_MAX = 16L << 10;

    /** How often to check whether the client is still connected. */
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Circuit breakers and bulkheads, which keep a failing node from exhausting this one. */
    public record Guards(CircuitBreakerRegistry breakers, BulkheadRegistry bulkheads) {}

    /**
     * How this node authenticates itself to the other nodes.
     *
     * @param signature signs the caller of a request; null if authentication is off
     * @param tls certificate and trust store; null uses the defaults of the JVM
     */
    public record Identity(
            @Nullable ForwardSignature signature, @Nullable SSLContext tls) {}

    /** The result of one attempt. */
    private sealed interface Attempt {

        record Answered(HttpResponse<byte[]> response) implements Attempt {}

        /**
         * A failed attempt, with no response to relay to the client.
         *
         * @param uncertain whether the request may have taken effect nevertheless
         * @param again whether the same node may be tried again
         */
        record Failed(boolean uncertain, boolean again, String why) implements Attempt {}

        /** The client has disconnected, or this node is stopping. */
        record Abandoned() implements Attempt {}
    }

    private final EdgeProperties properties;
    private final String node;
    private final @Nullable ForwardSignature forwardSignature;
    private final LeaderWatch watch;
    private final CircuitBreakerRegistry breakers;
    private final CircuitBreakerConfig breakerConfig;
    private final Bulkhead bulkhead;
    private final Bulkhead waitingBulkhead;
    private final HttpClient client;

    public Forwarder(EdgeProperties properties, String node, LeaderWatch watch, Guards guards, Identity identity) {
        this.properties = properties;
        this.node = node;
        this.watch = watch;
        this.breakers = guards.breakers();
        this.forwardSignature = identity.signature();
        var limits = properties.forward();
        breakerConfig = CircuitBreakers.config()
                .slidingWindowSize(20)
                .minimumNumberOfCalls(10)
                .failureRateThreshold(50)
                .waitDurationInOpenState(limits.breakerWait())
                .permittedNumberOfCallsInHalfOpenState(3)
                .build();
        var size = BulkheadConfig.custom()
                .maxConcurrentCalls(limits.concurrentMax())
                .maxWaitDuration(Duration.ZERO)
                .build();
        bulkhead = guards.bulkheads().bulkhead("forward", size);
        waitingBulkhead = guards.bulkheads().bulkhead("forward-waiting", size);
        client = newClient(
                properties,
                identity,
                Executors.newThreadPerTaskExecutor(
                        Thread.ofVirtual().name("forward-", 0).factory()));
    }

    static HttpClient newClient(EdgeProperties properties, Identity identity, Executor executor) {
        var builder = HttpClient.newBuilder();
        if (identity.tls() != null) {
            builder.sslContext(identity.tls());
        }
        return builder.version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(properties.forward().connectTimeout())
                .executor(executor)
                .build();
    }

    /**
     * Forwards to the leader, or to its successor if leadership changes.
     *
     * @param uncertain whether the request may already have taken effect
     */
    ForwardOutcome forward(BufferedRequest bufferedRequest, ClusterNode leader, boolean uncertain) {
        var maxWait = PollTimeout.of(bufferedRequest);
        var permits = maxWait.isZero() ? bulkhead : waitingBulkhead;
        if (!permits.tryAcquirePermission()) {
            return new ForwardOutcome.Full();
        }
        try {
            if (!reserve(bufferedRequest, EXCHANGE_BYTES)) {
                return new ForwardOutcome.Full();
            }
            return forward(bufferedRequest, maxWait, leader, uncertain);
        } finally {
            permits.onComplete();
        }
    }

    private static boolean reserve(BufferedRequest bufferedRequest, long bytes) {
        try {
            RequestMemory.of(bufferedRequest).reserve(bytes);
            return true;
        } catch (ProblemException _) {
            return false;
        }
    }

    /** Buffers the response, unless it is large and there is no memory for it; its body is then null. */
    private static BodySubscriber<byte[]> buffer(BufferedRequest bufferedRequest, ResponseInfo response) {
        long length =
                response.headers().firstValueAsLong(HttpHeaders.CONTENT_LENGTH).orElse(0);
        // The client collects the pieces of a body, and then copies them.
        return length <= UNCHARGED_BYTES_MAX || reserve(bufferedRequest, 2 * length)
                ? BodySubscribers.ofByteArray()
                : BodySubscribers.replacing(null);
    }

    private ForwardOutcome forward(
            BufferedRequest bufferedRequest, Duration maxWait, ClusterNode first, boolean before) {
        var leader = first;
        boolean uncertain = before;
        var pause = PAUSE_FIRST;
        long end = 0;
        for (int attempts = 1; ; attempts++) {
            var obstacle = watch.obstacle();
            if (obstacle != null) {
                return new ForwardOutcome.Unanswered(uncertain, obstacle);
            }
            switch (attempt(bufferedRequest, maxWait, leader)) {
                case Attempt.Answered(var response) -> {
                    if (response.body() != null) {
                        return new ForwardOutcome.Answered(leader, response);
                    }
                    return isRead(bufferedRequest)
                            ? new ForwardOutcome.Full()
                            : new ForwardOutcome.Unanswered(true, "this node has no memory for the leader's response");
                }
                case Attempt.Abandoned _ -> {
                    return mustEnd(bufferedRequest)
                            ? new ForwardOutcome.Unanswered(!isRead(bufferedRequest), "this node is stopping")
                            : new ForwardOutcome.ClientGone();
                }
                case Attempt.Failed(boolean unknown, boolean again, String why) -> {
                    uncertain |= unknown;
                    // A long poll may fail late, when its leader fails, so the timeout for finding a new leader starts
                    // at the first failure.
                    end = attempts == 1
                            ? System.nanoTime() + properties.leaderWait().toNanos()
                            : end;
                    var next = next(leader, again ? pause : properties.leaderWait(), end);
                    if (next instanceof LeaderLocation.Here) {
                        return new ForwardOutcome.LocalLeader(uncertain);
                    }
                    // The leader may just have closed an idle connection, so there is always a second attempt.
                    boolean inTime = attempts == 1 || System.nanoTime() < end;
                    if (next instanceof LeaderLocation.There(var other) && next.isOtherThan(leader)) {
                        leader = other;
                        pause = PAUSE_FIRST;
                        if (!maxWait.isZero()) {
                            attempts = 0; // a long wait may outlast this leader too
                        }
                    } else if (next instanceof LeaderLocation.There && again && inTime) {
                        pause = Duration.ofMillis(Math.min(2 * pause.toMillis(), PAUSE_MAX.toMillis()));
                    } else {
                        return new ForwardOutcome.Unanswered(uncertain, why);
                    }
                }
            }
        }
    }

    /**
     * The next leader to try: returns at once if another node leads, after the pause if it is the same node, and {@code Unknown}
     * if none is elected in time.
     */
    private LeaderLocation next(ClusterNode leader, Duration pause, long end) {
        while (true) {
            var left = Duration.ofNanos(Math.max(0, end - System.nanoTime()));
            var next = watch.awaitOther(leader, left.compareTo(pause) < 0 ? left : pause);
            if (!(next instanceof LeaderLocation.Unknown) || end - System.nanoTime() <= 0) {
                return next;
            }
        }
    }

    private Attempt attempt(BufferedRequest bufferedRequest, Duration maxWait, ClusterNode leader) {
        var breaker = maxWait.isZero() ? breakers.circuitBreaker("forward-" + leader.node(), breakerConfig) : null;
        if (breaker != null && !breaker.tryAcquirePermission()) {
            return new Attempt.Failed(false, true, leader.node() + " keeps failing, so its circuit breaker is open");
        }
        long start = System.nanoTime();
        try {
            var response = send(bufferedRequest, maxWait, leader);
            if (response == null) {
                release(breaker);
                return new Attempt.Abandoned();
            }
            if (breaker != null) {
                breaker.onSuccess(System.nanoTime() - start, TimeUnit.NANOSECONDS);
            }
            return response.body() == null ? new Attempt.Answered(response) : judge(leader, response);
        } catch (CancellationException _) {
            release(breaker);
            return new Attempt.Failed(true, true, leader.node() + " lost leadership");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            release(breaker);
            return new Attempt.Failed(true, false, "this node is stopping");
        } catch (IOException | TimeoutException e) {
            if (breaker != null) {
                breaker.onError(System.nanoTime() - start, TimeUnit.NANOSECONDS, e);
            }
            boolean unsent = e instanceof ConnectException || e instanceof HttpConnectTimeoutException;
            var why = e instanceof TimeoutException ? " does not answer at " : " cannot be reached at ";
            return new Attempt.Failed(
                    !unsent, !(e instanceof TimeoutException), leader.node() + why + leader.forward());
        }
    }

    private static void release(@Nullable CircuitBreaker breaker) {
        if (breaker != null) {
            breaker.releasePermission();
        }
    }

    /** Treats 503 (usually not the leader) and 504 (outcome unknown) as failures, to be retried at the next leader. */
    private Attempt judge(ClusterNode leader, HttpResponse<byte[]> response) {
        if (rejectsSignature(response)) {
            return new Attempt.Failed(
                    false, false, leader.node() + " rejects this node's signature" + reasonIn(response));
        }
        boolean ours = response.headers().firstValue(Api.NODE).isPresent();
        return switch (response.statusCode()) {
            case SERVICE_UNAVAILABLE ->
                new Attempt.Failed(!ours, true, leader.node() + " returned 503" + reasonIn(response));
            case GATEWAY_TIMEOUT -> new Attempt.Failed(true, true, leader.node() + " does not know the outcome");
            default -> new Attempt.Answered(response);
        };
    }

    /** This node has verified the caller's credentials, so the fault lies with one of the two nodes. */
    private boolean rejectsSignature(HttpResponse<?> response) {
        return forwardSignature != null && response.statusCode() == UNAUTHORIZED;
    }

    /** The detail of a problem after a colon, without the advice that this node adds; empty if there is none. */
    private static String reasonIn(HttpResponse<byte[]> response) {
        try {
            var detail =
                    JsonMapper.shared().readTree(response.body()).path("detail").asString("");
            return detail.isEmpty() ? "" : ": " + detail.replace(LeaderRouting.RETRY_ADVICE, "");
        } catch (JacksonException _) {
            return "";
        }
    }

    /** Returns null if the request is abandoned; the leader notices because the connection to it is closed. */
    private @Nullable HttpResponse<byte[]> send(BufferedRequest bufferedRequest, Duration maxWait, ClusterNode leader)
            throws IOException, InterruptedException, TimeoutException {
        renewAddress(leader);
        var exchange = client.sendAsync(
                ForwardedMessage.request(bufferedRequest, leader.forward(), node, forwardSignature),
                response -> buffer(bufferedRequest, response));
        watch.cancelUnlessLeads(leader, exchange);
        // The long-poll timeout, plus the commit timeout, plus a margin for the network.
        var limit = maxWait.plus(properties.requestTimeout()).plus(properties.leaderWait());
        try {
            return await(bufferedRequest, exchange, System.nanoTime() + limit.toNanos());
        } finally {
            exchange.cancel(true);
        }
    }

    /**
     * Resolves an expired host name in the background. The HTTP client then finds a fresh address in the JVM's cache,
     * or the expired one while that lookup hangs; its own lookup would have no timeout.
     */
    static void renewAddress(ClusterNode leader) throws ConnectException {
        try {
            var unused = PeerNames.of(leader.forward().getHost());
        } catch (IOException e) {
            var unsent = new ConnectException(e.getMessage());
            unsent.initCause(e);
            throw unsent;
        }
    }

    private boolean mustEnd(BufferedRequest bufferedRequest) {
        return watch.endsForwardedWaits() && (isRead(bufferedRequest) || PollTimeout.awaitsGrant(bufferedRequest));
    }

    private static boolean isRead(BufferedRequest bufferedRequest) {
        return bufferedRequest.getMethod().equals("GET");
    }

    private @Nullable HttpResponse<byte[]> await(
            BufferedRequest bufferedRequest, CompletableFuture<HttpResponse<byte[]>> exchange, long end)
            throws IOException, InterruptedException, TimeoutException {
        while (true) {
            try {
                return exchange.get(Math.clamp(end - System.nanoTime(), 0, PROBE_NANOS), TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
            } catch (TimeoutException e) {
                if (!DisconnectDetection.isClientThere(bufferedRequest) || mustEnd(bufferedRequest)) {
                    return null;
                }
                if (end - System.nanoTime() <= 0) {
                    throw e;
                }
            }
        }
    }

    /** Requests an uncompressed event stream from the leader; returns null if the leader does not respond. */
    @Nullable
    HttpResponse<InputStream> openStream(BufferedRequest bufferedRequest, ClusterNode leader) {
        var request = HttpRequest.newBuilder(
                        ForwardedMessage.request(bufferedRequest, leader.forward(), node, forwardSignature),
                        (header, _) -> !header.equalsIgnoreCase(HttpHeaders.ACCEPT_ENCODING))
                .timeout(properties.requestTimeout())
                .build();
        try {
            renewAddress(leader);
            var response = client.send(request, BodyHandlers.ofInputStream());
            if (rejectsSignature(response)) {
                response.body().close();
                return null;
            }
            return response;
        } catch (IOException _) {
            return null;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
