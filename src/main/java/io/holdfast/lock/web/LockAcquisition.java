package io.holdfast.lock.web;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.ImplicitSession;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockResult;
import io.holdfast.lock.LockResult.Busy;
import io.holdfast.lock.LockResult.Claimed;
import io.holdfast.lock.LockResult.Converted;
import io.holdfast.lock.LockResult.Deadlocked;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.GrantedAll;
import io.holdfast.lock.LockResult.LockUnavailable;
import io.holdfast.lock.LockResult.Refused;
import io.holdfast.lock.LockResult.Waiting;
import io.holdfast.lock.LockTicketState;
import io.holdfast.lock.web.AcquisitionResponses.AcquisitionView;
import io.holdfast.lock.web.AcquisitionResponses.HeldAllView;
import io.holdfast.lock.web.AcquisitionResponses.HeldView;
import io.holdfast.web.RefusalException;
import io.holdfast.web.Results;
import io.holdfast.web.SessionRequest;
import io.holdfast.web.routing.CoordinationMutation;
import io.holdfast.web.routing.GrantWait;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Component;

/** Handles requests to acquire or convert locks: submits the command, waits for the grant and builds the response. */
@Component
final class LockAcquisition {

    private final LockTickets tickets;
    private final LockConversion lockConversion;
    private final LockProblems problems;
    private final AcquireTimer timer;

    LockAcquisition(
            CoordinationGroup coordinationGroup, LockTickets tickets, LockProblems problems, AcquireTimer timer) {
        this.tickets = tickets;
        this.lockConversion = new LockConversion(coordinationGroup, tickets);
        this.problems = problems;
        this.timer = timer;
    }

    /**
     * @param first the first of the locks, which refusals name unless they name another
     */
    ResponseEntity<AcquisitionView> execute(
            CoordinationMutation mutation,
            SessionRequest<? extends LockCommand> parsed,
            LockName first,
            GrantWait wait) {
        long start = System.nanoTime();
        var asked = parsed.atLevel(mutation.featureLevel());
        var command = asked.command();
        boolean inTime = true;
        var before = command instanceof Convert convert ? lockConversion.modeBefore(convert) : null;
        var ttlMillis = asked.ttlMillis();
        try {
            ResponseEntity<AcquisitionView> answer = switch (submit(mutation, asked.implicitSession(), command)) {
                case Granted granted -> ResponseEntity.ok(HeldView.of(granted, ttlMillis));
                case GrantedAll granted -> ResponseEntity.ok(HeldAllView.of(granted, ttlMillis));
                case Converted converted -> ResponseEntity.ok(HeldView.of(converted));
                case Claimed claimed ->
                    ResponseEntity.ok(
                            claimed.grants().size() == 1
                                    ? HeldView.of(heldOnce(claimed), null)
                                    : HeldAllView.of(claimed));
                case Waiting(var ticket) -> {
                    var seen = command instanceof Convert convert
                            ? lockConversion.awaitGrant(ticket, convert, before, wait)
                            : tickets.awaitGrant(ticket, asked.implicitSession(), wait);
                    inTime = seen.ticket() == null || seen.ticket().ticket().state() != LockTicketState.TIMED_OUT;
                    yield tickets.answer(seen, ttlMillis, mutation::refuse);
                }
                case Deadlocked(var ticket, long number) -> throw mutation.refuse(problems.deadlock(ticket, number));
                case LockUnavailable held ->
                    throw mutation.refuse(problems.held(held.lock(), held.delayMillis(), owner(command)));
                case Busy(var ticket) -> throw mutation.refuse(LockProblems.busy(ticket));
                case Refused(var reason, var lock) ->
                    throw mutation.refuse(problems.refused(lock == null ? first : lock, reason));
                case LockResult other -> throw Results.unexpected(other);
            };
            timer.record(answer.getStatusCode().value(), inTime, System.nanoTime() - start);
            return answer;
        } catch (RefusalException e) {
            timer.record(e.problem().type().status(), inTime, System.nanoTime() - start);
            throw e;
        }
    }

    private LockResult submit(
            CoordinationMutation mutation, @Nullable ImplicitSession implicitSession, LockCommand command) {
        var claimed = implicitSession == null && command instanceof Acquire acquire
                ? tickets.claimAgain(
                        mutation,
                        acquire.session(),
                        (locks, _) -> locks.queries().unclaimed(acquire),
                        LockResult.class)
                : null;
        return claimed == null ? mutation.submit(implicitSession, command, LockResult.class) : claimed;
    }

    /** The name of the owner that sent the request; empty if it is not known. */
    private static String owner(LockCommand command) {
        return command instanceof Acquire acquire ? acquire.owner().name() : "";
    }

    private static Granted heldOnce(Claimed claimed) {
        var grant = claimed.grants().getFirst();
        return new Granted(grant.lock(), claimed.owner(), grant.mode(), grant.token(), 1, claimed.leaseMillis());
    }
}
