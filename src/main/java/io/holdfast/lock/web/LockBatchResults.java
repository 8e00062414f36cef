package io.holdfast.lock.web;

import static io.holdfast.lock.LockPrimitive.LOCKS;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.StateReader;
import io.holdfast.core.TicketId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockMachine;
import io.holdfast.lock.LockResult;
import io.holdfast.lock.LockResult.Busy;
import io.holdfast.lock.LockResult.Cancelled;
import io.holdfast.lock.LockResult.Converted;
import io.holdfast.lock.LockResult.Deadlocked;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.LockUnavailable;
import io.holdfast.lock.LockResult.Refused;
import io.holdfast.lock.LockResult.Released;
import io.holdfast.lock.LockResult.Waiting;
import io.holdfast.lock.LockTicketState;
import io.holdfast.lock.LockTicketView;
import io.holdfast.lock.web.AcquisitionResponses.HeldView;
import io.holdfast.lock.web.LockResponses.CancelledView;
import io.holdfast.lock.web.LockResponses.HolderView;
import io.holdfast.lock.web.LockResponses.ReleasedView;
import io.holdfast.web.Api;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.Results;
import io.holdfast.web.WaitProblems;
import io.holdfast.web.event.PolledTickets;
import io.holdfast.web.routing.CoordinationBatch;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Builds the response to a batch of operations on locks. */
@Component
final class LockBatchResults {

    /** The results of a batch. */
    @Schema(name = "LockBatch")
    record BatchView(
            @Schema(description = "In the order of the request")
            List<ResultView> results) {

        /** Throws a problem with all results if an operation has failed. */
        void requireSuccess() {
            for (int i = 0; i < results.size(); i++) {
                var failure = results.get(i).problem();
                if (failure != null) {
                    throw new ProblemException(Problem.of(
                                    LockProblems.BATCH_INCOMPLETE,
                                    "operations[" + i + "] failed: " + failure.get("detail")
                                            + ". The operations that succeeded remain in effect; see \"results\"")
                            .with("results", results));
                }
            }
        }
    }

    /** The result of one operation: its status, and one of the other members. */
    @Schema(name = "LockOperationResult")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record ResultView(
            @Schema(description = "The status that the operation would have as a single request")
            int status,

            @Schema(description = "True if the operation had already been carried out under its key") @Nullable
            Boolean replayed,

            @Nullable HeldView held,
            @Nullable QueuedView waiting,
            @Nullable ReleasedView released,
            @Nullable CancelledView cancelled,

            @Schema(description = "The problem details that a single request would return") @Nullable
            Map<String, Object> problem) {}

    /** A waiting ticket, without the chain of blockers that polling it returns. */
    @Schema(name = "QueuedTicket")
    record QueuedView(
            String lock,
            @Schema(allowableValues = "WAITING") String state,
            String ticket,

            @Schema(description = "Position in the queue, starting at 1")
            int position,

            List<HolderView> holders) {}

    private record ObservedTicket(@Nullable LockTicketView ticket, long nowMillis) {}

    private final CoordinationGroup coordinationGroup;
    private final LockProblems problems;
    private final LockTickets tickets;
    private final AcquireTimer timer;
    private final PolledTickets polled;

    LockBatchResults(
            CoordinationGroup coordinationGroup,
            LockProblems problems,
            LockTickets tickets,
            AcquireTimer timer,
            PolledTickets polled) {
        this.polled = polled;
        this.coordinationGroup = coordinationGroup;
        this.problems = problems;
        this.tickets = tickets;
        this.timer = timer;
    }

    /** Returns when the waits of all items have ended, or after the timeout. */
    void await(List<CoordinationBatch.Item> items, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        for (var item : items) {
            long left = end - System.nanoTime();
            if (left > 0 && item.problem() == null && item.result() instanceof Waiting(var id)) {
                polled.poll(id, () -> awaitEnd(id, Duration.ofNanos(left)));
            }
        }
    }

    private boolean awaitEnd(TicketId id, Duration timeout) {
        StateReader<LockMachine, Boolean> hasEnded = (locks, _) -> {
            var ticket = locks.queries().ticket(id);
            return ticket == null || ticket.state() != LockTicketState.WAITING;
        };
        return coordinationGroup.await(LOCKS, hasEnded, ended -> ended, id, timeout);
    }

    /** @param startNanos when the request began */
    BatchView of(List<CoordinationBatch.Item> items, long startNanos) {
        long nanos = System.nanoTime() - startNanos;
        var results = new ArrayList<ResultView>(items.size());
        for (var item : items) {
            var rejection = item.problem();
            var body = rejection != null ? rejection : body(item);
            var result = view(body, item.isReplayed());
            item.answered(
                    result.status(),
                    body instanceof Problem problem ? problem.type().code() : "");
            if (rejection == null && item.command() instanceof Acquire) {
                timer.record(result.status(), true, nanos);
            }
            results.add(result);
        }
        return new BatchView(results);
    }

    private static ResultView view(Object body, boolean isReplayed) {
        int success = body instanceof QueuedView ? 202 : 200;
        return new ResultView(
                body instanceof Problem problem ? problem.type().status() : success,
                isReplayed ? true : null,
                body instanceof HeldView held ? held : null,
                body instanceof QueuedView waiting ? waiting : null,
                body instanceof ReleasedView released ? released : null,
                body instanceof CancelledView cancelled ? cancelled : null,
                body instanceof Problem problem ? problem.body(Api.V1 + "/locks/batch") : null);
    }

    /** Returns one of the views of a result, or a problem. */
    private Object body(CoordinationBatch.Item item) {
        var result = Results.expect(item.result(), LockResult.class);
        return switch (item.command()) {
            case Acquire acquire -> acquired(acquire, result);
            case Release release -> released(release, result);
            case Cancel cancel -> cancelled(cancel.ticket().toString(), result);
            default -> throw Results.unexpected(result);
        };
    }

    private Object acquired(Acquire command, LockResult result) {
        return switch (result) {
            case Granted granted -> HeldView.of(granted, null);
            case Waiting(var ticket) -> ticket(ticket);
            case Deadlocked(var ticket, long number) -> problems.deadlock(ticket, number);
            case LockUnavailable held ->
                problems.held(held.lock(), held.delayMillis(), command.owner().name());
            case Busy(var ticket) -> LockProblems.busy(ticket);
            case Refused refused -> problems.refused(command.wants().getFirst().lock(), refused.reason());
            case LockResult other -> throw Results.unexpected(other);
        };
    }

    /** The wait may have ended already: by a later operation, or before the acquisition was repeated. */
    private Object ticket(TicketId id) {
        var seen = coordinationGroup.readLocal(
                LOCKS, (locks, now) -> new ObservedTicket(locks.queries().ticket(id), now));
        var ticket = seen.ticket();
        if (ticket == null) {
            return WaitProblems.unknownTicket();
        }
        if (ticket.state() == LockTicketState.WAITING) {
            var holders = ticket.holders().stream()
                    .map(holder -> HolderView.of(holder, seen.nowMillis()))
                    .toList();
            return new QueuedView(ticket.lock().value(), "WAITING", id.toString(), ticket.position(), holders);
        }
        var hold = ticket.hold();
        return hold == null ? tickets.failure(ticket) : HeldView.of(ticket, hold, seen.nowMillis(), null);
    }

    private Object released(Release command, LockResult result) {
        var lock = command.holdRefs().getFirst().lock();
        return switch (result) {
            case Released(int holdCount) -> ReleasedView.of(lock.value(), holdCount);
            case Refused refused -> problems.refused(lock, refused.reason());
            case LockResult other -> throw Results.unexpected(other);
        };
    }

    private static Object cancelled(String ticket, LockResult result) {
        return switch (result) {
            case Cancelled(boolean released) -> CancelledView.of(ticket, released);
            case Converted converted -> CancelledView.tooLate(ticket, converted);
            case Refused refused -> LockTicketController.refused(refused.reason());
            case LockResult other -> throw Results.unexpected(other);
        };
    }
}
