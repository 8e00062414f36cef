package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One call that acquires locks, permits or leadership, waiting with a ticket if necessary. If the call gives up, its
 * request is withdrawn in the background, so that no grant is left without a holder.
 */
final class Acquisition {

    private static final System.Logger LOG = System.getLogger(Acquisition.class.getName());

    /** The longest wait that the server accepts. */
    static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private static final Duration POLL_MIN = Duration.ofMillis(200);
    private static final Duration POLL_MAX = Duration.ofSeconds(10);

    /** Lets the last poll see the server's own timeout, which saves a cancellation. */
    private static final Duration POLL_MARGIN = Duration.ofMillis(100);

    /** The time to claim a grant, which must outlast a leader election. */
    private static final Duration CLAIM = Duration.ofSeconds(10);

    /** How long a caller that gives up waits for its ticket to be cancelled, unless the cluster is known to be down. */
    private static final Duration CANCEL_WAIT = Duration.ofMillis(500);

    /**
     * The endpoints of a primitive.
     *
     * @param acquire the path that acquires it
     * @param tickets the parent path of its tickets
     * @param busyCode the problem code that means it is held by others
     */
    record Endpoints(String acquire, String tickets, String busyCode) {}

    /** @param sentNanos when the request that returned the grant was sent */
    record Granted(ClientSession session, LockOwner owner, JsonObject response, long sentNanos) {}

    private final ClientContext context;
    private final Endpoints endpoints;
    private final LockOwner owner;
    private final Wait wait;
    private Duration pollTime = POLL_MAX;
    private Consumer<JsonObject> onBlocked = response -> {};
    private boolean hasWarned;

    Acquisition(ClientContext context, Endpoints endpoints, LockOwner owner, Wait wait) {
        this.context = context;
        this.endpoints = endpoints;
        this.owner = owner;
        this.wait = wait;
    }

    /** Shortens the polls, because the client counts a lease from the start of the poll that returns the grant. */
    Acquisition leased(Duration lease) {
        if (lease != null) {
            pollTime = Duration.ofMillis(
                    Math.max(POLL_MIN.toMillis(), Math.min(lease.toMillis() / 5, POLL_MAX.toMillis())));
        }
        return this;
    }

    /** Sets a listener for the responses that name the current holders. */
    Acquisition onBlocked(Consumer<JsonObject> listener) {
        onBlocked = listener;
        return this;
    }

    /**
     * Acquires a grant. If the session is lost meanwhile, the wait continues in a new one.
     *
     * @param options the members of the request, other than the session and the wait
     * @return null if it was still held by others at the deadline
     */
    <G extends Grant> G acquire(Map<String, ?> options, Function<Granted, G> factory) throws InterruptedException {
        while (true) {
            wait.checkInterrupt();
            ClientSession session = null;
            try {
                session = context.sessions().current(wait);
                context.cleanups().await(session, owner.name(), wait);
                var granted = request(
                        session,
                        body(options, session),
                        late -> factory.apply(late).releaseWithRetries());
                if (granted == null && wait.isOver()) {
                    return null;
                }
                if (granted != null) {
                    var grant = factory.apply(granted);
                    if (session.add(grant)) {
                        return grant;
                    }
                }
            } catch (ClusterUnavailableException | OutcomeUnknownException e) {
                tolerate(e);
            } catch (HoldfastException e) {
                if (e.code().equals(endpoints.busyCode())) {
                    onBlocked.accept(new JsonObject(e.fields()));
                    return null;
                }
                recover(e, session);
            }
        }
    }

    private Map<String, Object> body(Map<String, ?> options, ClientSession session) {
        var body = new LinkedHashMap<String, Object>(options);
        body.put("session", session.id);
        var remaining = wait.remaining(WAIT_MAX);
        if (!remaining.isZero()) {
            body.put("wait", Request.duration(remaining));
            body.put("claim", Request.duration(CLAIM));
        }
        return body;
    }

    /** Prepares the next attempt, or throws the problem if another attempt cannot help. */
    private void recover(HoldfastException problem, ClientSession session) {
        switch (problem.code()) {
            case "session-gone" -> session.end(GrantLoss.Reason.SESSION_ENDED, problem.getMessage());
            case "owner-busy" -> {
                if (owner.isShared()) {
                    throw problem;
                }
                var ticket = new JsonObject(problem.fields()).text("ticket");
                context.cleanups().submit(session, owner.name(), () -> cancel(session, ticket, late -> {}));
            }
            case "grant-unclaimed", "ticket-unknown" -> LOG.log(Level.DEBUG, problem.getMessage());
            default -> throw problem;
        }
    }

    /** Lets the wait continue through an outage, unless the deadline has passed or the certificate is not trusted. */
    private void tolerate(HoldfastException outage) {
        if (wait.isOver() || isCertificateRejected(outage)) {
            throw outage;
        }
        LOG.log(hasWarned ? Level.DEBUG : Level.WARNING, "waiting for the cluster: {0}", outage.getMessage());
        hasWarned = true;
    }

    private static boolean isCertificateRejected(Throwable problem) {
        return problem != null
                && (problem instanceof CertificateException || isCertificateRejected(problem.getCause()));
    }

    /**
     * Sends one request and polls its ticket.
     *
     * @param onLateGrant called in the background with a grant that remains after this call has given up
     * @return null if the wait has timed out
     */
    Granted request(ClientSession session, Map<String, ?> body, Consumer<Granted> onLateGrant)
            throws InterruptedException {
        // The request itself is not held, so its ticket is known from the start and can be cancelled.
        var request = Request.post(endpoints.acquire() + "?poll=0s", body);
        long sent = System.nanoTime();
        try {
            var response = send(session, request, onLateGrant);
            return isWaiting(response)
                    ? poll(session, response, onLateGrant)
                    : new Granted(session, owner, response, sent);
        } catch (HoldfastException e) {
            if (e.code().equals("wait-timeout")) {
                return null;
            }
            throw e;
        }
    }

    private JsonObject send(ClientSession session, Request request, Consumer<Granted> onLateGrant)
            throws InterruptedException {
        try {
            return context.cluster().send(request, wait).json();
        } catch (InterruptedException | OutcomeUnknownException e) {
            if (request.mayHaveTakenEffect) {
                context.cleanups().submit(session, owner.name(), () -> withdraw(session, request, onLateGrant));
            }
            throw e;
        }
    }

    private static boolean isWaiting(JsonObject response) {
        return response.text("state").equals("WAITING");
    }

    private Granted poll(ClientSession session, JsonObject queued, Consumer<Granted> onLateGrant)
            throws InterruptedException {
        var ticket = queued.text("ticket");
        onBlocked.accept(queued);
        try {
            while (!wait.isOver() && session.isAlive()) {
                long sent = System.nanoTime();
                try {
                    var response = context.cluster()
                            .poll(() -> pollRequest(ticket), wait)
                            .json();
                    if (!isWaiting(response)) {
                        return new Granted(session, owner, response, sent);
                    }
                    onBlocked.accept(response);
                } catch (ClusterUnavailableException e) {
                    tolerate(e);
                }
            }
        } catch (InterruptedException | ClusterUnavailableException e) {
            abandon(session, ticket, onLateGrant);
            throw e;
        }
        abandon(session, ticket, onLateGrant);
        return null;
    }

    private Request pollRequest(String ticket) {
        var time = wait.remaining(pollTime.minus(POLL_MARGIN)).plus(POLL_MARGIN);
        return Request.get(endpoints.tickets() + "/" + ticket + "?wait=" + Request.duration(time))
                .held(time)
                .toLeader();
    }

    private void abandon(ClientSession session, String ticket, Consumer<Granted> onLateGrant)
            throws InterruptedException {
        var cancelled = context.cleanups().submit(session, owner.name(), () -> cancel(session, ticket, onLateGrant));
        if (!context.cluster().isDown()) {
            Wait.NONE.await(cancelled, CANCEL_WAIT.toNanos());
        }
    }

    /** Cancels a ticket. The server takes back what it has granted meanwhile, except for a conversion. */
    private void cancel(ClientSession session, String ticket, Consumer<Granted> onLateGrant) {
        var request = Request.delete(endpoints.tickets() + "/" + ticket + "?session=" + session.id);
        var response = context.cleanups().send(session, request).json();
        if (response.text("state").equals("HELD")) {
            onLateGrant.accept(new Granted(session, owner, response, System.nanoTime()));
        }
    }

    /** Resends a request to learn its outcome, and undoes that. */
    private void withdraw(ClientSession session, Request request, Consumer<Granted> onLateGrant) {
        var response = context.cleanups().send(session, request).json();
        if (isWaiting(response)) {
            cancel(session, response.text("ticket"), onLateGrant);
        } else {
            onLateGrant.accept(new Granted(session, owner, response, System.nanoTime()));
        }
    }
}
