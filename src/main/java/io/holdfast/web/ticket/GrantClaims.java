package io.holdfast.web.ticket;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Command;
import io.holdfast.core.Machine;
import io.holdfast.core.Request;
import io.holdfast.core.Topic;
import io.holdfast.web.ProblemException;
import io.holdfast.web.WaitProblems;
import io.holdfast.web.routing.RequestOrigin;
import io.holdfast.web.ticket.TicketWaits.TicketQuery;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Claims the grant of a ticket before it is reported to the client, and only while that client is connected. Unclaimed
 * grants expire, so a client that disconnected while it waited holds nothing.
 *
 * <p>A client may also disconnect while its claim is being committed. The grant is then released at once, provided
 * that no other request was notified of it: another request of the same owner may be claiming it too, so the claims of
 * one ticket are serialized by a lock.
 */
public final class GrantClaims {

    private static final int LOCKS = 1_024;

    private final CoordinationGroup coordinationGroup;
    private final Lock[] locks =
            Stream.generate(ReentrantLock::new).limit(LOCKS).toArray(Lock[]::new);

    public GrantClaims(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
    }

    /**
     * Claims the grant of the ticket, if it has an unclaimed one. A claim is idempotent, so it needs no key; its result is read
     * from the ticket.
     *
     * @throws ProblemException if the client has disconnected
     */
    <M extends Machine<?>, P extends AwaitedTicket> P claim(TicketQuery<M, P> ticketQuery, P seen) {
        if (seen.claim() == null) {
            return seen;
        }
        var requestOrigin = RequestOrigin.current();
        if (!requestOrigin.isConnected()) {
            throw clientGone();
        }
        return requestOrigin.leaveClaim(seen.path())
                ? seen
                : locked(ticketQuery.topic(), () -> claim(ticketQuery, requestOrigin));
    }

    private <M extends Machine<?>, P extends AwaitedTicket> P claim(
            TicketQuery<M, P> ticketQuery, RequestOrigin requestOrigin) {
        var current = coordinationGroup.readLocal(ticketQuery.primitive(), ticketQuery.query());
        var claim = current.claim();
        if (claim == null) {
            // Another request of the owner has claimed the grant and was notified of it, so this one must not release
            // it.
            return current;
        }
        submit(claim);
        var claimed = coordinationGroup.readLocal(ticketQuery.primitive(), ticketQuery.query());
        var giveBack = claimed.giveBack();
        if (giveBack != null && requestOrigin.isAlone() && !requestOrigin.isConnected()) {
            submit(giveBack);
            throw clientGone();
        }
        return claimed;
    }

    /**
     * Whether no other request can have been notified of the grant of the current request, so that it may be released
     * if the client has disconnected.
     */
    public static boolean isUntold() {
        return RequestOrigin.current().isAlone();
    }

    /** The answer to a client that has disconnected. */
    public static ProblemException clientGone() {
        return new ProblemException(WaitProblems.clientGone());
    }

    private void submit(Command command) {
        var unused = coordinationGroup.submit(Request.unkeyed(command));
    }

    /**
     * Claims an owner's unclaimed grant when the owner retries after abandoning the request that waited for it.
     * Acquiring again would count as a second grant.
     *
     * @param unclaimed finds the ticket of such a grant
     * @param claim claims it under the key of the request
     * @return null if there is no such grant
     */
    public <T extends Topic, R> @Nullable R again(Supplier<@Nullable T> unclaimed, Function<T, R> claim) {
        var ticket = unclaimed.get();
        return ticket == null
                ? null
                : locked(ticket, () -> ticket.equals(unclaimed.get()) ? claim.apply(ticket) : null);
    }

    private <R extends @Nullable Object> R locked(Topic ticket, Supplier<R> claim) {
        var lock = locks[Math.floorMod(ticket.hashCode(), LOCKS)];
        lock.lock();
        try {
            return claim.get();
        } finally {
            lock.unlock();
        }
    }
}
