package io.holdfast.semaphore.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.core.FencingToken;
import io.holdfast.semaphore.SemaphoreCommand.Acquire;
import io.holdfast.semaphore.SemaphoreHolder;
import io.holdfast.semaphore.SemaphoreQueries.HeldPermits;
import io.holdfast.semaphore.SemaphoreResult.Granted;
import io.holdfast.semaphore.SemaphoreTicketView;
import io.holdfast.semaphore.SemaphoreView;
import io.holdfast.semaphore.SemaphoreWaiter;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * JSON responses of semaphores. Durations are milliseconds; tokens and tickets are strings, because they have 64 bits.
 */
final class SemaphoreResponses {

    private SemaphoreResponses() {}

    /** The state of a request for permits: granted or waiting. */
    @Schema(name = "PermitsAcquisition")
    sealed interface AcquisitionView permits HeldView, WaitingView {}

    /** A semaphore after it was created or resized. */
    @Schema(name = "DefinedSemaphore")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record DefinedView(
            String semaphore,
            int permits,

            @Schema(description = "The previous size; omitted if the semaphore is new") @Nullable
            Integer before) {}

    /** A semaphore after it was drained, undrained or deleted. */
    @Schema(name = "SemaphoreState")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record SwitchedView(
            String semaphore,

            @Schema(allowableValues = {"DRAINED", "OPEN", "DELETED"})
            String state,

            @Schema(description = "How many permits were still held when it was drained") @Nullable
            Integer held) {}

    /** Permits that were granted to the owner. */
    @Schema(name = "HeldPermits")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record HeldView(
            String semaphore,
            @Schema(allowableValues = "HELD") String state,
            int permits,
            String owner,
            String session,

            @Schema(description = "The fencing token, which proves the grant and increases with each grant")
            String token,

            @Schema(description = "Remaining lease time; null if the hold lasts as long as the session")
            @JsonInclude
            @Nullable
            Long leaseMillis,

            @Schema(description = "How long the implicit session lives without a keepalive") @Nullable
            Long ttlMillis,

            @Schema(description = "The ticket that waited for the permits") @Nullable
            String ticket)
            implements AcquisitionView {

        static HeldView of(Granted granted, @Nullable Long ttlMillis) {
            return new HeldView(
                    granted.semaphore().value(),
                    "HELD",
                    granted.permits(),
                    granted.owner().name(),
                    granted.owner().session().toString(),
                    granted.token().toString(),
                    granted.leaseMillis() == 0 ? null : granted.leaseMillis(),
                    ttlMillis,
                    null);
        }

        /** The response to a repeated request whose permits had been granted in the meantime. */
        static HeldView of(Acquire asked, FencingToken token) {
            return of(new Granted(asked.semaphore(), asked.owner(), token, asked.permits(), asked.leaseMillis()), null);
        }

        static HeldView of(SemaphoreTicketView ticket, SemaphoreHolder hold, long nowMillis, @Nullable Long ttlMillis) {
            return new HeldView(
                    ticket.semaphore().value(),
                    "HELD",
                    hold.permits(),
                    hold.owner().name(),
                    hold.owner().session().toString(),
                    hold.token().toString(),
                    leaseToReport(hold, nowMillis),
                    ttlMillis,
                    ticket.ticket().toString());
        }
    }

    /** A ticket that waits in the queue of a semaphore. */
    @Schema(name = "WaitingForPermits")
    record WaitingView(
            String semaphore,
            @Schema(allowableValues = "WAITING") String state,
            String ticket,
            int permits,
            String owner,
            String session,

            @Schema(description = "Position in the queue, starting at 1")
            int position,

            @Schema(description = "How many permits are free now, which are too few for the first waiter")
            int available,

            List<AheadView> ahead)
            implements AcquisitionView {

        static WaitingView of(SemaphoreTicketView ticket) {
            return new WaitingView(
                    ticket.semaphore().value(),
                    "WAITING",
                    ticket.ticket().toString(),
                    ticket.permits(),
                    ticket.owner().name(),
                    ticket.owner().session().toString(),
                    ticket.position(),
                    ticket.available(),
                    ticket.ahead().stream().map(AheadView::of).toList());
        }
    }

    /** A waiter that is earlier in the queue. */
    @Schema(name = "AheadForPermits")
    record AheadView(String owner, String session, int permits) {

        static AheadView of(SemaphoreWaiter waiter) {
            return new AheadView(waiter.owner().name(), waiter.owner().session().toString(), waiter.permits());
        }
    }

    /** A holder of permits. */
    @Schema(name = "PermitHolder")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record HolderView(
            String owner,
            String session,
            String token,
            int permits,
            long heldMillis,

            @Schema(
                    description =
                            "Whether the grant has been claimed; if not claimed in time, it passes to the next waiters")
            boolean claimed,

            @Schema(description = "Remaining lease time; omitted if the hold has no lease") @Nullable
            Long leaseRemainingMillis) {

        static List<HolderView> of(SemaphoreView semaphore, long nowMillis) {
            return semaphore.holders().stream()
                    .map(holder -> new HolderView(
                            holder.owner().name(),
                            holder.owner().session().toString(),
                            holder.token().toString(),
                            holder.permits(),
                            Math.max(0, nowMillis - holder.sinceMillis()),
                            holder.claimed(),
                            leaseRemaining(holder, nowMillis)))
                    .toList();
        }
    }

    /** A waiter of a semaphore. */
    @Schema(name = "PermitWaiter")
    record WaiterView(
            String ticket,
            String owner,
            String session,
            int permits,
            int position,
            long waitingMillis,

            @Schema(description = "How long until the wait times out")
            long remainingMillis) {

        static List<WaiterView> of(List<SemaphoreWaiter> queue, long nowMillis) {
            var views = new ArrayList<WaiterView>(queue.size());
            for (var waiter : queue) {
                views.add(new WaiterView(
                        waiter.ticket().toString(),
                        waiter.owner().name(),
                        waiter.owner().session().toString(),
                        waiter.permits(),
                        views.size() + 1,
                        Math.max(0, nowMillis - waiter.sinceMillis()),
                        Math.max(0, waiter.untilMillis() - nowMillis)));
            }
            return views;
        }
    }

    /** The state of a semaphore. */
    @Schema(name = "Semaphore")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record StateView(
            String semaphore,

            @Schema(description = "Its size") int permits,

            int available,

            @Schema(description = "How many permits are held; may exceed the size after the semaphore was made smaller")
            int held,

            @Schema(description = "Whether it has stopped granting permits")
            boolean drained,

            int holderCount,
            int waiterCount,

            @Schema(description = "The hundred oldest holds; omitted in lists") @Nullable
            List<HolderView> holders,

            @Schema(description = "The first waiters, by default 100; omitted in lists") @Nullable
            List<WaiterView> waiters) {

        static StateView whole(SemaphoreView semaphore, long nowMillis) {
            return of(semaphore, HolderView.of(semaphore, nowMillis), WaiterView.of(semaphore.waiters(), nowMillis));
        }

        static StateView row(SemaphoreView semaphore) {
            return of(semaphore, null, null);
        }

        private static StateView of(
                SemaphoreView semaphore, @Nullable List<HolderView> holders, @Nullable List<WaiterView> waiters) {
            return new StateView(
                    semaphore.semaphore().value(),
                    semaphore.permits(),
                    semaphore.available(),
                    semaphore.held(),
                    semaphore.drained(),
                    semaphore.holderCount(),
                    semaphore.waiterCount(),
                    holders,
                    waiters);
        }
    }

    /** A page of semaphores. */
    @Schema(name = "SemaphorePage")
    record PageView(
            List<StateView> semaphores,

            @Schema(description = "Cursor for the next page; null on the last page") @JsonInclude @Nullable
            String cursor) {}

    /** A hold after a release. */
    @Schema(name = "ReleasedPermits")
    record ReleasedView(
            String semaphore,

            @Schema(allowableValues = {"RELEASED", "HELD"}) String state,

            @Schema(description = "How many permits the hold has left")
            int permits) {

        static ReleasedView of(String semaphore, int permits) {
            return new ReleasedView(semaphore, permits == 0 ? "RELEASED" : "HELD", permits);
        }
    }

    /** A hold whose lease was extended. */
    @Schema(name = "ExtendedPermits")
    record ExtendedView(
            String semaphore,
            @Schema(allowableValues = "HELD") String state,
            long leaseMillis) {}

    /** A wait that its owner cancelled. */
    @Schema(name = "CancelledPermitTicket")
    record CancelledView(
            String ticket,

            @Schema(allowableValues = {"CANCELLED", "RELEASED"})
            String state) {}

    /** A hold of permits in the list of a session's resources. */
    @Schema(name = "SessionPermits")
    record SessionHoldView(String semaphore, String owner, String token, int permits) {

        static SessionHoldView of(HeldPermits held) {
            var holder = held.holder();
            return new SessionHoldView(
                    held.semaphore().value(),
                    holder.owner().name(),
                    holder.token().toString(),
                    holder.permits());
        }
    }

    /** A wait for permits in the list of a session's resources. */
    @Schema(name = "SessionPermitWait")
    record SessionWaitView(String ticket, String semaphore, String owner, int permits, int position) {

        static SessionWaitView of(SemaphoreTicketView ticket) {
            return new SessionWaitView(
                    ticket.ticket().toString(),
                    ticket.semaphore().value(),
                    ticket.owner().name(),
                    ticket.permits(),
                    ticket.position());
        }
    }

    /**
     * The lease to report. For an unclaimed hold it is the whole lease, which starts with the claim: a node that
     * forwarded the request commits the claim after this response was written.
     */
    private static @Nullable Long leaseToReport(SemaphoreHolder hold, long nowMillis) {
        return hold.claimed() || hold.leaseMillis() == 0
                ? leaseRemaining(hold, nowMillis)
                : Long.valueOf(hold.leaseMillis());
    }

    private static @Nullable Long leaseRemaining(SemaphoreHolder holder, long nowMillis) {
        return holder.hasLease() ? Math.max(0, holder.untilMillis() - nowMillis) : null;
    }
}
