package io.holdfast.web.ticket;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.SessionLeases;
import io.holdfast.cluster.StateReader;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.core.Topic;
import io.holdfast.web.Caller;
import io.holdfast.web.RequestTrace;
import io.holdfast.web.SessionOwners;
import io.holdfast.web.routing.GrantWait;
import io.holdfast.web.routing.RequestOrigin;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds requests until their ticket is granted, and claims the grant before it is reported to the client (long
 * polling).
 */
public final class TicketWaits {

    private static final int KEEPALIVES_PER_TTL = 3;
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    /**
     * How to read a ticket, and the topic whose events announce a change of it.
     *
     * @param <M> the state machine that has the ticket
     * @param <P> the state of the ticket
     */
    public record TicketQuery<M extends Machine<?>, P extends AwaitedTicket>(
            Primitive<?, M> primitive, StateReader<M, P> query, Topic topic) {}

    private final CoordinationGroup coordinationGroup;
    private final SessionLeases leases;
    private final SessionOwners owners;
    private final GrantClaims claims;

    public TicketWaits(
            CoordinationGroup coordinationGroup, SessionLeases leases, SessionOwners owners, GrantClaims claims) {
        this.coordinationGroup = coordinationGroup;
        this.leases = leases;
        this.owners = owners;
        this.claims = claims;
    }

    /**
     * Polls a ticket on any node: first with a linearizable read, then by following the node's local copy. Only the leader can
     * return a grant that must be claimed.
     *
     * @throws io.holdfast.cluster.NotLeaderException if there is a grant to claim and another node leads
     */
    public <M extends Machine<?>, P extends AwaitedTicket> P poll(TicketQuery<M, P> ticketQuery, Duration timeout) {
        var seen = coordinationGroup.read(ticketQuery.primitive(), ticketQuery.query());
        var session = seen.session();
        if (session != null) {
            Caller.current().requireOwn(owners.principal(session), "the ticket");
        }
        return claims.claim(
                ticketQuery,
                seen.isWaiting() && !timeout.isZero() ? traced(ticketQuery, () -> await(ticketQuery, timeout)) : seen);
    }

    /**
     * Waits on the node that just created the ticket, so no read barrier is needed. A waiting request keeps its
     * implicit session alive: the client learns the session id only from the response, so it cannot renew it during a
     * wait that is longer than the session's TTL. The id of that session is read from the ticket, because a repeated
     * request has generated a new id, while the session was opened by the first attempt.
     *
     * @param implicitSession the session that the request opens, if any
     * @throws OutcomeUnknownException if this node no longer leads, so that the request is forwarded under its key and
     *     keeps its place
     */
    public <M extends Machine<?>, P extends AwaitedTicket> P awaitGrant(
            TicketQuery<M, P> ticketQuery, @Nullable ImplicitSession implicitSession, GrantWait wait) {
        try {
            var seen = traced(
                    ticketQuery,
                    () -> implicitSession == null
                            ? await(ticketQuery, wait.timeout())
                            : await(ticketQuery, implicitSession, wait.timeout()));
            return claims.claim(ticketQuery, requireAnswer(seen, wait));
        } catch (NotLeaderException | NoLeaderException e) {
            throw new OutcomeUnknownException("the request is queued, but its wait failed: " + e.getMessage());
        }
    }

    /** A ticket that still waits is no answer for a client that has not asked for one. */
    private static <P extends AwaitedTicket> P requireAnswer(P seen, GrantWait wait) {
        if (seen.isWaiting() && !wait.acceptsTicket()) {
            throw RequestOrigin.current().interruption();
        }
        return seen;
    }

    /** Waits on the node that just created the ticket; returns null if the client disconnects. */
    public <M extends Machine<?>, P extends AwaitedTicket> @Nullable P stayWhileConnected(
            TicketQuery<M, P> ticketQuery, GrantWait wait) {
        var requestOrigin = RequestOrigin.current();
        var last = traced(
                ticketQuery,
                () -> LongPoll.inSteps(
                        wait.timeout(),
                        PROBE_INTERVAL,
                        step -> await(ticketQuery, step),
                        seen -> seen.isWaiting() && requestOrigin.isConnected()));
        return requestOrigin.isConnected() ? requireAnswer(last, wait) : null;
    }

    <M extends Machine<?>, P extends AwaitedTicket> P readLocal(TicketQuery<M, P> ticketQuery) {
        return coordinationGroup.readLocal(ticketQuery.primitive(), ticketQuery.query());
    }

    /** Claims the grant of the ticket that {@code unclaimed} finds; returns null if there is none. */
    <M extends Machine<?>, R> @Nullable R claimAgain(
            Primitive<?, M> primitive, StateReader<M, @Nullable TicketId> unclaimed, Function<TicketId, R> claim) {
        return claims.again(() -> coordinationGroup.readLocal(primitive, unclaimed), claim);
    }

    private <M extends Machine<?>, P extends AwaitedTicket> P await(TicketQuery<M, P> ticketQuery, Duration timeout) {
        return LongPoll.await(
                timeout,
                step -> coordinationGroup.await(
                        ticketQuery.primitive(),
                        ticketQuery.query(),
                        seen -> !seen.isWaiting(),
                        ticketQuery.topic(),
                        step),
                AwaitedTicket::isWaiting);
    }

    private <M extends Machine<?>, P extends AwaitedTicket> P await(
            TicketQuery<M, P> ticketQuery, ImplicitSession implicitSession, Duration timeout) {
        var interval =
                Duration.ofMillis(Math.min(implicitSession.ttlMillis() / KEEPALIVES_PER_TTL, LongPoll.STEP.toMillis()));
        var requestOrigin = RequestOrigin.current();
        return LongPoll.inSteps(timeout, interval, step -> await(ticketQuery, step), seen -> {
            boolean continues = seen.isWaiting() && requestOrigin.isConnected();
            if (continues) {
                keepAlive(seen.session());
            }
            return continues;
        });
    }

    private static <T> T traced(TicketQuery<?, ?> ticketQuery, Supplier<T> wait) {
        return RequestTrace.current().span(ticketQuery.primitive().name() + " wait", CoordinationGroup.GROUP, wait);
    }

    private void keepAlive(@Nullable SessionId session) {
        if (session == null) {
            return;
        }
        try {
            leases.keepAlive(session);
        } catch (NotLeaderException e) {
            throw e; // only the new leader can keep the session alive
        } catch (ClusterException _) {
            // The next leader renews every session for one full TTL.
        }
    }
}
