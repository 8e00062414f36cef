package io.holdfast.web.ticket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Command;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockCommand.Claim;
import io.holdfast.lock.LockMachine;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ProblemException;
import jakarta.servlet.RequestDispatcher;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** A client that disconnects while its grant is being claimed. */
class GrantClaimsTest {

    private static final TicketId TICKET = new TicketId(7);
    private static final SessionId SESSION = new SessionId(1, 2);
    private static final Command CLAIM = new Claim(TICKET, SESSION);
    private static final Command GIVE_BACK = new Cancel(TICKET, SESSION);

    /** A ticket with a grant, claimed or not. */
    private record Seat(boolean isClaimed) implements AwaitedTicket {

        @Override
        public boolean isWaiting() {
            return false;
        }

        @Override
        public Command claim() {
            return isClaimed ? null : CLAIM;
        }

        @Override
        public Command giveBack() {
            return isClaimed ? GIVE_BACK : null;
        }
    }

    private final InMemoryCoordinationGroup consensus = new InMemoryCoordinationGroup();
    private final GrantClaims claims = new GrantClaims(consensus);
    private final MockHttpServletRequest request = new MockHttpServletRequest("POST", "/api/v1/locks/a/acquire");

    @BeforeEach
    void ask() {
        var bufferedRequest = new BufferedRequest(request, new byte[0], new IdempotencyKey("", "~minted"), null);
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(bufferedRequest));
    }

    @AfterEach
    void end() {
        RequestContextHolder.resetRequestAttributes();
    }

    /** @param looks the states that successive reads return; the client disconnects before the first one */
    private TicketWaits.TicketQuery<LockMachine, Seat> ticketQuery(Seat... looks) {
        Queue<Seat> next = new ArrayDeque<>(List.of(looks));
        return new TicketWaits.TicketQuery<>(
                LockPrimitive.LOCKS,
                (_, _) -> {
                    request.setAttribute(RequestDispatcher.ERROR_EXCEPTION, new IllegalStateException("gone"));
                    return next.remove();
                },
                TICKET);
    }

    @Test
    void anUnreportedGrantIsReleased() {
        var ticketQuery = ticketQuery(new Seat(false), new Seat(true));

        assertThatThrownBy(() -> claims.claim(ticketQuery, new Seat(false))).isInstanceOf(ProblemException.class);

        assertThat(consensus.submitted()).extracting(Request::command).containsExactly(CLAIM, GIVE_BACK);
    }

    /** Another request of the owner has been notified of the grant in the meantime. */
    @Test
    void grantClaimedByAnotherRequestIsNotReleased() {
        var told = claims.claim(ticketQuery(new Seat(true), new Seat(true)), new Seat(false));

        assertThat(told.isClaimed()).isTrue();
        assertThat(consensus.submitted()).isEmpty();
    }
}
