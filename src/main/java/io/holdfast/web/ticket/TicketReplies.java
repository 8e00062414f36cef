package io.holdfast.web.ticket;

import io.holdfast.cluster.StateReader;
import io.holdfast.core.Command;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.core.Result;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.WaitProblems;
import io.holdfast.web.routing.CoordinationMutation;
import io.holdfast.web.routing.GrantWait;
import io.holdfast.web.ticket.TicketWaits.TicketQuery;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;

/**
 * Waits for the tickets of one primitive and responds with their state. Subclasses interpret the primitive's ticket
 * views.
 *
 * @param <M> the state machine that has the tickets
 * @param <V> its view of a ticket
 * @param <B> the body of the responses
 */
public abstract class TicketReplies<M extends Machine<?>, V, B> {

    /**
     * A ticket at a point of cluster time.
     *
     * @param ticket null if there is no such ticket
     */
    public record TicketStatus<V>(
            TicketReplies<?, V, ?> replies,
            TicketId id,
            @Nullable V ticket,
            long nowMillis) implements AwaitedTicket {

        @Override
        public @Nullable SessionId session() {
            return ticket == null ? null : replies.session(ticket);
        }

        @Override
        public boolean isWaiting() {
            return ticket != null && replies.isWaiting(ticket);
        }

        @Override
        public @Nullable Command claim() {
            return ticket != null && replies.isUnclaimed(ticket) ? replies.claim(id, replies.session(ticket)) : null;
        }

        @Override
        public String path() {
            return ticket == null ? "" : replies.path(id, ticket);
        }

        @Override
        public @Nullable Command giveBack() {
            return ticket == null ? null : replies.giveBack(ticket);
        }
    }

    private final Primitive<?, M> primitive;
    private final TicketWaits waits;

    protected TicketReplies(Primitive<?, M> primitive, TicketWaits waits) {
        this.primitive = primitive;
        this.waits = waits;
    }

    protected abstract @Nullable V find(M machine, TicketId ticket);

    /** The session that owns the ticket. */
    protected abstract SessionId session(V ticket);

    protected abstract boolean isWaiting(V ticket);

    /** Whether the ticket has a grant that must be claimed before it is reported to the client. */
    protected abstract boolean isUnclaimed(V ticket);

    /** The command that claims the grant of a ticket. */
    protected abstract Command claim(TicketId ticket, SessionId session);

    /** The command that releases exactly the grant that was claimed; null if that is not possible. */
    protected abstract @Nullable Command giveBack(V ticket);

    /** The path at which the client polls the ticket. */
    protected abstract String path(TicketId id, V ticket);

    /**
     * The response for the state of a ticket.
     *
     * @param ttlMillis the ttl of the implicit session, if it is known
     */
    protected abstract ResponseEntity<B> answer(
            V ticket, long nowMillis, @Nullable Long ttlMillis, Function<Problem, RuntimeException> refuse);

    /**
     * Claims the grant that an owner was given but never notified of, instead of asking for a second one. Returns null
     * if there is none.
     *
     * @param session the session of the owner
     * @param unclaimed finds the ticket of such a grant
     */
    public final <R extends Result> @Nullable R claimAgain(
            CoordinationMutation mutation,
            SessionId session,
            StateReader<M, @Nullable TicketId> unclaimed,
            Class<R> expected) {
        return waits.claimAgain(primitive, unclaimed, ticket -> mutation.submit(claim(ticket, session), expected));
    }

    /** Waits for the grant on the node that has just applied the ticket's request. */
    public final TicketStatus<V> awaitGrant(
            TicketId ticket, @Nullable ImplicitSession implicitSession, GrantWait wait) {
        return waits.awaitGrant(query(ticket, _ -> true), implicitSession, wait);
    }

    /** Like {@link #awaitGrant}, but returns null if the client disconnects. */
    public final @Nullable TicketStatus<V> stayWhileConnected(TicketId ticket, GrantWait wait) {
        return waits.stayWhileConnected(query(ticket, _ -> true), wait);
    }

    /** Long-polls a ticket on any node, and responds with its state when the wait ends or the timeout expires. */
    public final ResponseEntity<B> poll(TicketId ticket, Duration timeout) {
        return poll(ticket, _ -> true, timeout);
    }

    /** @param expected whether the ticket belongs to the resource that the request names */
    public final ResponseEntity<B> poll(TicketId ticket, Predicate<V> expected, Duration timeout) {
        return answer(waits.poll(query(ticket, expected), timeout), null, ProblemException::new);
    }

    /**
     * Rejects a mutation of a ticket that belongs to another resource than the request names. The leader has applied
     * every ticket that was issued, and a ticket never changes its resource. An unknown ticket is left to the state
     * machine, which may have a recorded result for the request.
     */
    public final void requireResource(TicketId ticket, Predicate<V> expected) {
        if (waits.readLocal(query(ticket, expected.negate())).ticket() != null) {
            throw new ProblemException(WaitProblems.unknownTicket());
        }
    }

    /** @param refuse turns a problem into the exception to throw */
    public final ResponseEntity<B> answer(
            TicketStatus<V> seen, @Nullable Long ttlMillis, Function<Problem, RuntimeException> refuse) {
        if (seen.ticket() == null) {
            throw refuse.apply(WaitProblems.unknownTicket());
        }
        return answer(seen.ticket(), seen.nowMillis(), ttlMillis, refuse);
    }

    private TicketQuery<M, TicketStatus<V>> query(TicketId ticket, Predicate<V> expected) {
        return new TicketQuery<>(
                primitive,
                (machine, now) -> {
                    var found = find(machine, ticket);
                    return new TicketStatus<>(this, ticket, found != null && expected.test(found) ? found : null, now);
                },
                ticket);
    }
}
