package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Maintains the client's one session: opens it on demand, keeps it alive, and opens another after it was lost. */
final class Sessions {

    private static final System.Logger LOG = System.getLogger(Sessions.class.getName());

    /** Long enough for a leader election, and short enough not to hold up a shutdown when the cluster is gone. */
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(4);

    private static final long DRAIN_CHECK_MILLIS = 10;

    private final ClusterClient cluster;
    private final BackgroundTasks background;
    private final ClientCounters counters;
    private final Map<String, ?> description;
    private CompletableFuture<Void> opening;
    private volatile ClientSession current;
    private volatile boolean isClosing;

    /** @param description the body of the request that opens a session */
    Sessions(ClusterClient cluster, BackgroundTasks background, ClientCounters counters, Map<String, ?> description) {
        this.cluster = cluster;
        this.background = background;
        this.counters = counters;
        this.description = description;
    }

    boolean isAlive() {
        return current != null && current.isAlive();
    }

    /**
     * Returns the live session, opening one if necessary. The request is sent in the background, so that all callers share
     * it and each keeps its own deadline.
     */
    ClientSession current(Wait wait) throws InterruptedException {
        var timeout = Wait.of(cluster.limit);
        while (!isAlive()) {
            var opened = openInBackground();
            if (timeout.isOver() || !cluster.await(opened, wait)) {
                throw cluster.unavailable("timed out opening a session", null);
            }
            try {
                opened.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof OutcomeUnknownException unknown && !unknown.isMisconfiguration) {
                    // An unused session expires harmlessly.
                    throw cluster.unavailable("timed out opening a session", unknown.getCause());
                }
                throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
            }
        }
        if (isClosing && !current.hasGrantOfCurrentThread()) {
            throw new ClientClosedException();
        }
        return current;
    }

    private synchronized Future<Void> openInBackground() {
        if (isClosing) {
            throw new ClientClosedException();
        }
        if (opening == null || opening.isDone()) {
            opening = CompletableFuture.runAsync(this::open, task -> background.execute(task::run));
        }
        return opening;
    }

    private void open() {
        if (isAlive()) {
            return;
        }
        long sent = System.nanoTime();
        var opened = cluster.send(Request.post(Request.path("sessions"), description))
                .json();
        var session = new ClientSession(
                opened.requiredText("session"), Duration.ofMillis(opened.number("ttlMillis", 0)), sent);
        counters.onOpened(session);
        synchronized (this) {
            if (isClosing) {
                throw new ClientClosedException();
            }
            current = session;
        }
        background.execute(() -> keepAlive(session));
        background.execute(new SessionEventFeed(cluster, session));
    }

    private void keepAlive(ClientSession session) throws InterruptedException {
        new Keepalives(cluster, background, session).run();
        if (session.ended.join().reason() == GrantLoss.Reason.UNCONFIRMED) {
            delete(session, cluster.limit); // other clients need not wait for it to expire
        }
    }

    private void delete(ClientSession session, Duration limit) {
        try {
            cluster.send(Request.delete(Request.path("sessions", session.id)).within(limit));
        } catch (HoldfastException e) {
            LOG.log(Level.DEBUG, "could not end the session, which will expire: {0}", e.getMessage());
        }
    }

    /** Waits for other threads to release their grants, and ends the session. If they do not, it is left to expire. */
    void close(Duration timeout) {
        synchronized (this) {
            isClosing = true;
        }
        var wait = Wait.of(timeout);
        try {
            while (isAlive() && !current.namesInUse().isEmpty() && !wait.isOver()) {
                Thread.sleep(DRAIN_CHECK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!isAlive()) {
            return;
        }
        var inUse = current.close();
        if (inUse.isEmpty()) {
            delete(current, CLOSE_LIMIT);
        } else {
            LOG.log(
                    Level.WARNING,
                    "the client was closed while other threads held {0}; they are released when the session expires",
                    inUse);
        }
    }
}
