package io.holdfast.client;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;

/**
 * Sends requests to the cluster. A request is retried on one node after another, with the same idempotency key, until it
 * gets a definite response, its limit is reached or the caller's deadline passes. Only a node's own response is a result.
 */
final class ClusterClient implements AutoCloseable {

    /** How long a response is awaited after the caller's deadline. Without this, very short waits could never succeed. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The grace period for a node that has failed and has not passed a probe since. */
    private static final long SHORT_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long BACKOFF_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long BACKOFF_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The problems of a node that may be cut off from the others. */
    private static final Set<String> ISOLATION_CODES = Set.of("no-leader", "outcome-unknown");

    /** How long a request without a limit of its own is retried. */
    final Duration limit;

    private final HttpTransport transport;
    private final Nodes nodes;
    private final KeySource keys;
    private final Map<String, Bulkhead> bulkheads = new ConcurrentHashMap<>();
    private final BackgroundTasks probes = new BackgroundTasks();
    private final AtomicBoolean isProbing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    ClusterClient(Nodes nodes, KeySource keys, Supplier<SSLContext> tls, Duration limit) {
        this.nodes = nodes;
        this.keys = keys;
        this.limit = limit;
        transport = new HttpTransport(tls);
    }

    /** Sends a request uninterruptibly. The thread's interrupt status is preserved. */
    Reply send(Request request) {
        return Wait.uninterruptibly(() -> send(request, Wait.NONE));
    }

    Reply sendInterruptibly(Request request) throws InterruptedException {
        return send(request, Wait.of(Duration.ZERO));
    }

    Reply send(Request request, Wait wait) throws InterruptedException {
        return poll(() -> request, wait);
    }

    /** Sends a request that is built again for each attempt, so that a long poll can name the time that remains. */
    Reply poll(Supplier<Request> requests, Wait wait) throws InterruptedException {
        if (nodes.areProbed() && !isProbing.get() && isProbing.compareAndSet(false, true)) {
            nodes.all.forEach(node -> probes.execute(new NodeProbe(transport, nodes, node)));
        }
        return new Call(requests, wait).run();
    }

    /**
     * Waits for requests that another thread sends, for as long as the caller would wait for its own.
     *
     * @return whether the future has completed
     */
    boolean await(Future<?> requests, Wait wait) throws InterruptedException {
        // The margin lets a request that began just now report its own, more specific failure.
        var timeout = Wait.of(limit.plusNanos(SHORT_GRACE_NANOS));
        while (!wait.await(requests, BACKOFF_MIN_NANOS)) {
            requireOpen();
            if (wait.cap(timeout.remainingNanos(), isDown() ? 0 : GRACE_NANOS) <= 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the latest contact with every node has failed. */
    boolean isDown() {
        return nodes.haveAllFailed();
    }

    /** Returns whether the latest response showed that the queue has a single shard. */
    boolean hasOneShard(String queue) {
        return nodes.knowsLeaderOf(Request.path("queues", queue));
    }

    /** Sleeps, but no longer than until the deadline or until the client is closed. */
    void pause(long nanos, Wait wait) throws InterruptedException {
        wait.await(closed, wait.cap(nanos, 0));
        requireOpen();
    }

    /** Pauses before background work repeats a request, which may have failed without any delay. */
    void pauseBeforeRepeating(Wait wait) throws InterruptedException {
        pause(BACKOFF_MAX_NANOS / 4, wait);
    }

    void requireOpen() {
        if (closed.isDone()) {
            throw new ClientClosedException();
        }
    }

    ClusterUnavailableException unavailable(String message, Throwable cause) {
        // A problem such as a full queue names its own remedy.
        if (cause instanceof HoldfastException problem && !ISOLATION_CODES.contains(problem.code())) {
            return new ClusterUnavailableException(message, cause);
        }
        return new ClusterUnavailableException(
                message + "; check that the addresses " + nodes + " are correct and that a majority is running", cause);
    }

    @Override
    public void close() {
        closed.complete(null);
        transport.close();
        probes.close();
    }

    /** The attempts of one request. */
    private final class Call {

        private final Supplier<Request> requests;
        private final Set<Nodes.Node> tried = new HashSet<>();
        private final Bulkhead bulkhead;
        private Wait wait;
        private Request request;
        private Wait timeout;
        private long backoffNanos = BACKOFF_MIN_NANOS;
        private long retryAfterNanos;
        private boolean isUncertain;
        private boolean hasRefreshedKey;

        /** How many of the tried addresses have failed for a reason that waiting does not remove. */
        private int misconfigured;

        private String lastFailure = "there was no time to send it";
        private Exception cause;

        Call(Supplier<Request> requests, Wait wait) {
            this.requests = requests;
            this.wait = wait;
            request = requests.get();
            timeout = Wait.of(request.limit == null ? limit : request.limit);
            bulkhead = bulkheads.computeIfAbsent(request.bulkhead(), name -> new Bulkhead());
        }

        Reply run() throws InterruptedException {
            for (boolean isFirst = true; ; isFirst = false) {
                wait.checkInterrupt();
                var reply = request.hold.isZero() ? attemptInTurn() : attempt();
                if (reply != null) {
                    return reply;
                }
                request.mayHaveTakenEffect = isUncertain;
                request.isUncertain |= isUncertain;
                if (request.overlappingAttempt > 0) {
                    throw failure();
                }
                boolean mustResolve = isUncertain && request.outlastsDeadline;
                if (mustResolve) {
                    wait = new Wait(wait.beginNanos(), 0, wait.isInterruptible());
                }
                if ((isFirst || mustResolve) && !request.hold.isZero()) {
                    timeout = Wait.of(Duration.ofNanos(timeout.nanos())); // the time that it was held does not count
                }
                if (misconfigured == nodes.all.size()) {
                    throw misconfiguration();
                }
                if (retryAfterNanos > 0 || tried.size() == nodes.all.size()) {
                    backOff();
                }
                request = requests.get();
            }
        }

        private Reply attemptInTurn() throws InterruptedException {
            var postponed = bulkhead.enter(timeout, wait, GRACE_NANOS);
            if (postponed == null) {
                lastFailure = cause == null ? "it waited behind other requests of this client" : lastFailure;
                throw failure();
            }
            timeout = postponed;
            try {
                return attempt();
            } finally {
                bulkhead.leave();
            }
        }

        private Reply attempt() throws InterruptedException {
            var node = nodes.choose(request, tried);
            // A frozen node still accepts connections, so one attempt must leave time for the other nodes.
            long share = Math.min(timeout.remainingNanos(), timeout.nanos() / (request.overlappingAttempt > 0 ? 1 : 3));
            long grace = node.hasFailed() && nodes.areProbed() ? SHORT_GRACE_NANOS : GRACE_NANOS;
            long nanos = wait.cap(share + request.hold.toNanos(), grace);
            // A retry with hardly any time would only make the outcome uncertain.
            if (nanos <= 0 || share <= timeout.nanos() / 20) {
                throw failure();
            }
            request.mayHaveTakenEffect = true;
            tried.add(node);
            return attempt(node, nanos);
        }

        /** Returns the response, or null if the request should be retried. */
        private Reply attempt(Nodes.Node node, long nanos) throws InterruptedException {
            try {
                var reply = exchange(node, nanos);
                nodes.onReply(node, request, reply);
                if (reply.isFromNode() && request.accepts(reply)) {
                    onDefiniteResponse();
                    return reply;
                }
                var problem = reply.problem();
                if (reply.isMisdirected()) {
                    misconfigured++;
                } else if (!reply.isRetryable()) {
                    onDefiniteResponse();
                    throw problem;
                } else if (reply.isGatewayFailure()
                        || (!nodes.areProbed() && ISOLATION_CODES.contains(problem.code()))) {
                    transport.reconnect(node.base);
                }
                cause = problem;
                lastFailure = node + " responded: " + cause.getMessage();
                isUncertain |= reply.leavesOutcomeUnknown();
                retryAfterNanos = reply.status() == 429 ? TimeUnit.SECONDS.toNanos(reply.retryAfterSeconds()) : 0;
            } catch (IOException e) {
                boolean isUnsent = e instanceof ConnectException || e instanceof SSLHandshakeException;
                node.health = Nodes.Health.UNREACHABLE;
                cause = e;
                lastFailure = node + (isUnsent ? " cannot be reached" : " did not respond") + " (" + e + ")";
                misconfigured += HttpTransport.isTlsMismatch(e) ? 1 : 0;
                isUncertain |= !isUnsent;
                request.hasTimedOut |= HttpTransport.isTimeout(e);
            }
            return null;
        }

        private void onDefiniteResponse() {
            if (request.hold.isZero()) {
                bulkhead.onProgress();
            }
        }

        /** Sends the request, and once more if the key was rotated just before it was rejected. */
        private Reply exchange(Nodes.Node node, long nanos) throws IOException, InterruptedException {
            long end = System.nanoTime() + nanos;
            var key = currentKey();
            var reply = transport.send(node.base, request.authorizedBy(key), nanos, wait);
            if (reply.status() != 401 || hasRefreshedKey) {
                return reply;
            }
            hasRefreshedKey = true;
            keys.refresh();
            var next = currentKey();
            return Objects.equals(key, next)
                    ? reply
                    : transport.send(node.base, request.authorizedBy(next), end - System.nanoTime(), wait);
        }

        private String currentKey() throws ConnectException {
            try {
                return keys.current();
            } catch (RuntimeException e) {
                throw (ConnectException) new ConnectException("the source of the key failed: " + e).initCause(e);
            }
        }

        private void backOff() throws InterruptedException {
            long jittered = backoffNanos / 2 + ThreadLocalRandom.current().nextLong(backoffNanos);
            pause(Math.min(Math.max(retryAfterNanos, jittered), timeout.remainingNanos()), wait);
            if (!wait.isZero() && wait.isOver()) {
                throw failure();
            }
            tried.clear();
            misconfigured = 0;
            retryAfterNanos = 0;
            backoffNanos = Math.min(2 * backoffNanos, BACKOFF_MAX_NANOS);
        }

        private HoldfastException failure() {
            var message = request + " timed out: " + lastFailure;
            return isUncertain && request.isChange() ? unknownOutcome(message) : unavailable(message, cause);
        }

        private HoldfastException misconfiguration() {
            var message = request + " failed: " + lastFailure;
            HoldfastException failure;
            if (isUncertain && request.isChange()) {
                failure = unknownOutcome(message);
            } else if (cause instanceof HoldfastException response) {
                failure = new ClusterUnavailableException(response, message);
            } else {
                failure = new ClusterUnavailableException(
                        message + "; check the address, the certificates and the trust store", cause);
            }
            failure.isMisconfiguration = true;
            return failure;
        }

        private HoldfastException unknownOutcome(String message) {
            return new OutcomeUnknownException(message + "; it may have taken effect, so check the state", cause);
        }
    }
}
