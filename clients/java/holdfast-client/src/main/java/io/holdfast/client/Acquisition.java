package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One call that acquires locks, permits or leadership, waiting with a ticket if necessary. If the call gives up, its
 * request is withdrawn in the background, so that no grant is left without a holder.
 */
final class Acquisition {

    private static final System.Logger LOG = System.getLogger(Acquisition.class.getName());

    /** The problem code of a ticket that the server no longer keeps, although its grant may still be held. */
    private static final String FORGOTTEN = "ticket-unknown";

    /** The statuses with which the server reports that a ticket no longer waits. */
    private static final Set<Integer> WAIT_ENDED = Set.of(404, 409, 410);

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
    private TicketProtocol tickets;
    private boolean isLeased;
    private Duration pollTime = POLL_MAX;
    private Consumer<JsonObject> onBlocked = response -> {};
    private boolean hasWarned;

    Acquisition(ClientContext context, Endpoints endpoints, LockOwner owner, Wait wait) {
        this.context = context;
        this.endpoints = endpoints;
        this.owner = owner;
        this.wait = wait;
        tickets = new ClaimedTickets(context.cluster(), endpoints);
    }

    /** Replaces the default protocol, which is {@link ClaimedTickets}. */
    void use(TicketProtocol protocol) {
        tickets = protocol;
    }

    /** Shortens the polls, because the client counts a lease from the start of the poll that returns the grant. */
    Acquisition leased(Duration lease) {
        if (lease != null) {
            isLeased = true;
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
                var grant = attempt(session, options, factory);
                // A call that does not wait is repeated only if its grant came too late for the session.
                if (grant != null || (wait.isZero() ? session.isAlive() : wait.isOver())) {
                    return grant;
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

    /** Returns null if the wait has timed out or the session has ended. */
    private <G extends Grant> G attempt(ClientSession session, Map<String, ?> options, Function<Granted, G> factory)
            throws InterruptedException {
        try (var inbox = session.inboxes.open(owner.name())) {
            var granted = new Attempt(
                            session, inbox, late -> factory.apply(late).releaseWithRetries())
                    .run(body(options, session));
            if (granted == null) {
                return null;
            }
            var grant = factory.apply(granted);
            if (!session.add(grant)) {
                return null;
            }
            inbox.losses().forEach(session::lose);
            return grant;
        }
    }

    private Map<String, Object> body(Map<String, ?> options, ClientSession session) {
        var body = new LinkedHashMap<String, Object>(options);
        body.put("session", session.id);
        var remaining = wait.remaining(WAIT_MAX);
        if (!remaining.isZero()) {
            body.put("wait", Request.duration(remaining));
            if (tickets.needsClaim()) {
                body.put("claim", Request.duration(CLAIM));
            }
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
                var cancel = tickets.cancel(session, ticket);
                context.cleanups()
                        .submit(session, owner.name(), () -> context.cleanups().send(session, cancel));
            }
            case "grant-unclaimed", FORGOTTEN -> LOG.log(Level.DEBUG, problem.getMessage());
            default -> throw problem;
        }
    }

    /** Lets the wait continue through an outage, unless the deadline has passed or waiting cannot help. */
    private void tolerate(HoldfastException outage) {
        if (wait.isOver() || outage.isMisconfiguration) {
            throw outage;
        }
        LOG.log(hasWarned ? Level.DEBUG : Level.WARNING, "waiting for the cluster: {0}", outage.getMessage());
        hasWarned = true;
    }

    /**
     * Sends one request and waits for its ticket.
     *
     * @param onLateGrant called in the background with a grant that remains after this call has given up
     * @return null if the wait has timed out
     */
    Granted request(ClientSession session, Map<String, ?> body, Consumer<Granted> onLateGrant)
            throws InterruptedException {
        try (var inbox = session.inboxes.open(owner.name())) {
            return new Attempt(session, inbox, onLateGrant).run(body);
        }
    }

    private static boolean isWaiting(JsonObject response) {
        return response.text("state").equals("WAITING");
    }

    /** One request and its wait. */
    private final class Attempt {

        private final ClientSession session;
        private final Inboxes.Inbox inbox;
        private final Consumer<Granted> onLateGrant;

        Attempt(ClientSession session, Inboxes.Inbox inbox, Consumer<Granted> onLateGrant) {
            this.session = session;
            this.inbox = inbox;
            this.onLateGrant = onLateGrant;
        }

        /** Returns null if the wait has timed out. */
        Granted run(Map<String, ?> body) throws InterruptedException {
            long sent = System.nanoTime();
            try {
                var response = send(tickets.enqueue(body));
                if (!isWaiting(response)) {
                    return new Granted(session, owner, response, sent);
                }
                return await(response);
            } catch (HoldfastException e) {
                if (e.code().equals(FORGOTTEN)) {
                    cleanUp(() -> tickets.releaseForgotten(session));
                }
                if (e.code().equals("wait-timeout")) {
                    return null;
                }
                throw e;
            }
        }

        private JsonObject send(Change request) throws InterruptedException {
            try {
                return request.send(wait);
            } catch (InterruptedException | OutcomeUnknownException e) {
                if (request.mayHaveTakenEffect()) {
                    cleanUp(() -> withdraw(request));
                }
                throw e;
            }
        }

        /** Cancels the ticket unless the server has reported how its wait ended. */
        private Granted await(JsonObject queued) throws InterruptedException {
            var ticket = queued.text("ticket");
            onBlocked.accept(queued);
            try {
                boolean mustRead = false;
                while (!wait.isOver() && session.isAlive()) {
                    if (!mustRead && session.inboxes.areFed()) {
                        // If the feed stalls, the ticket must still be read in time to claim its grant.
                        var interval = tickets.needsClaim() ? CLAIM.dividedBy(2) : POLL_MAX;
                        var event = inbox.await(ticket, wait, Wait.of(timeToWait(interval)));
                        if (event.text("state").equals("timed-out")) {
                            return null;
                        }
                        // An event does not tell how much of a lease remains.
                        var grant = isLeased ? null : tickets.grantOf(event);
                        if (grant != null) {
                            return new Granted(session, owner, grant, System.nanoTime());
                        }
                    }
                    try {
                        var granted = session.isAlive() ? read(ticket) : null;
                        if (granted != null) {
                            return granted;
                        }
                        mustRead = false;
                    } catch (ClusterUnavailableException e) {
                        mustRead = true;
                        tolerate(e);
                    }
                }
            } catch (InterruptedException | HoldfastException e) {
                if (!(e instanceof HoldfastException problem
                        && !problem.isTemporary()
                        && WAIT_ENDED.contains(problem.status()))) {
                    abandon(ticket);
                }
                throw e;
            }
            abandon(ticket);
            return null;
        }

        /** Reads the ticket, which claims its grant. Returns null if it is still waiting. */
        private Granted read(String ticket) throws InterruptedException {
            return session.inboxes.areFed()
                    ? session.inboxes.read(wait, () -> poll(ticket, () -> Duration.ZERO))
                    : poll(ticket, () -> timeToWait(pollTime));
        }

        private Granted poll(String ticket, Supplier<Duration> hold) throws InterruptedException {
            long sent = System.nanoTime();
            var response = context.cluster()
                    .poll(() -> pollRequest(ticket, hold.get()), wait)
                    .json();
            if (!isWaiting(response)) {
                return new Granted(session, owner, response, sent);
            }
            onBlocked.accept(response);
            return null;
        }

        private Request pollRequest(String ticket, Duration hold) {
            return Request.get(endpoints.tickets() + "/" + ticket + "?wait=" + Request.duration(hold))
                    .held(hold)
                    .inBulkhead("leases")
                    .toLeader();
        }

        private Duration timeToWait(Duration max) {
            return wait.remaining(max.minus(POLL_MARGIN)).plus(POLL_MARGIN);
        }

        private void abandon(String ticket) throws InterruptedException {
            var cancelled = cleanUp(() -> cancel(ticket));
            if (!context.cluster().isDown()) {
                Wait.NONE.await(cancelled, CANCEL_WAIT.toNanos());
            }
        }

        private Future<?> cleanUp(Runnable cleanup) {
            return context.cleanups().submit(session, owner.name(), () -> {
                try {
                    cleanup.run();
                } catch (HoldfastException e) {
                    if (!e.code().equals(FORGOTTEN)) {
                        throw e;
                    }
                    tickets.releaseForgotten(session);
                }
            });
        }

        /** Cancels a ticket. The server takes back what it has granted meanwhile, except for a conversion. */
        private void cancel(String ticket) {
            var response = context.cleanups().send(session, tickets.cancel(session, ticket));
            if (response.text("state").equals("HELD")) {
                onLateGrant.accept(new Granted(session, owner, response, System.nanoTime()));
            }
        }

        /** Resends a request to learn its outcome, and undoes that. */
        private void withdraw(Change request) {
            var response = context.cleanups().send(session, request);
            if (isWaiting(response)) {
                cancel(response.text("ticket"));
            } else {
                onLateGrant.accept(new Granted(session, owner, response, System.nanoTime()));
            }
        }
    }
}
