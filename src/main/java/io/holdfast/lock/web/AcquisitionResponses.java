package io.holdfast.lock.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.SessionLeases;
import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockResult.Claimed;
import io.holdfast.lock.LockResult.Converted;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.GrantedAll;
import io.holdfast.lock.LockTicketView;
import io.holdfast.lock.WaitEdge;
import io.holdfast.lock.web.LockResponses.HolderView;
import io.holdfast.lock.web.MultiLockResponses.GrantView;
import io.holdfast.lock.web.WaitGraphResponses.AheadView;
import io.holdfast.lock.web.WaitGraphResponses.LinkView;
import io.holdfast.lock.web.WaitGraphResponses.WantView;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The responses to a request for one or more locks. */
final class AcquisitionResponses {

    private AcquisitionResponses() {}

    /** The state of a request for locks: granted or waiting. */
    @Schema(name = "Ticket")
    sealed interface AcquisitionView permits HeldView, HeldAllView, WaitingView {}

    /** A lock that was granted to the owner. */
    @Schema(name = "HeldLock")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record HeldView(
            String lock,
            @Schema(allowableValues = "HELD") String state,
            LockMode mode,
            String owner,
            String session,

            @Schema(description = "The fencing token, which proves the grant and grows with each new epoch")
            String token,

            @Schema(description = "How many times the owner has to release the lock")
            int holdCount,

            @Schema(description = "Remaining lease time; null if the hold lasts as long as the session")
            @JsonInclude
            @Nullable
            Long leaseMillis,

            @Schema(description = "How long the implicit session lives without a keepalive") @Nullable
            Long ttlMillis,

            @Schema(description = "The ticket that waited for the lock") @Nullable
            String ticket)
            implements AcquisitionView {

        static HeldView of(Granted granted, @Nullable Long ttlMillis) {
            return new HeldView(
                    granted.lock().value(),
                    "HELD",
                    granted.mode(),
                    granted.owner().name(),
                    granted.owner().session().toString(),
                    granted.token().toString(),
                    granted.holdCount(),
                    granted.leaseMillis() == 0 ? null : granted.leaseMillis(),
                    ttlMillis,
                    null);
        }

        static HeldView of(Converted converted) {
            return new HeldView(
                    converted.lock().value(),
                    "HELD",
                    converted.mode(),
                    converted.owner().name(),
                    converted.owner().session().toString(),
                    converted.token().toString(),
                    converted.holdCount(),
                    converted.leaseMillis() == 0 ? null : converted.leaseMillis(),
                    null,
                    null);
        }

        static HeldView of(LockTicketView ticket, LockHolder hold, long nowMillis, @Nullable Long ttlMillis) {
            return new HeldView(
                    ticket.lock().value(),
                    "HELD",
                    hold.mode(),
                    hold.owner().name(),
                    hold.owner().session().toString(),
                    hold.token().toString(),
                    hold.holdCount(),
                    LockResponses.leaseRemaining(hold, nowMillis),
                    ttlMillis,
                    ticket.ticket().toString());
        }
    }

    /** Locks that were granted together. */
    @Schema(name = "HeldLocks")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record HeldAllView(
            List<GrantView> locks,
            @Schema(allowableValues = "HELD") String state,
            String owner,
            String session,

            @Schema(description = "Remaining lease time; null if the holds last as long as the session")
            @JsonInclude
            @Nullable
            Long leaseMillis,

            @Schema(description = "How long the implicit session lives without a keepalive") @Nullable
            Long ttlMillis,

            @Schema(description = "The ticket that waited for the locks") @Nullable
            String ticket)
            implements AcquisitionView {

        static HeldAllView of(GrantedAll granted, @Nullable Long ttlMillis) {
            return new HeldAllView(
                    granted.grants().stream().map(GrantView::of).toList(),
                    "HELD",
                    granted.owner().name(),
                    granted.owner().session().toString(),
                    granted.leaseMillis() == 0 ? null : granted.leaseMillis(),
                    ttlMillis,
                    null);
        }

        static HeldAllView of(Claimed claimed) {
            return of(new GrantedAll(claimed.owner(), claimed.grants(), claimed.leaseMillis()), null);
        }

        static HeldAllView of(LockTicketView ticket, long nowMillis, @Nullable Long ttlMillis) {
            return new HeldAllView(
                    GrantView.of(ticket),
                    "HELD",
                    ticket.owner().name(),
                    ticket.owner().session().toString(),
                    LockResponses.leaseRemaining(ticket.holds().getFirst(), nowMillis),
                    ttlMillis,
                    ticket.ticket().toString());
        }
    }

    /** A ticket that waits in the queues of all its locks. */
    @Schema(name = "WaitingTicket")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record WaitingView(
            @Schema(description = "The first of the requested locks")
            String lock,

            @Schema(description = "All requested locks, if there are several") @Nullable
            List<WantView> locks,

            @Schema(allowableValues = "WAITING") String state,
            String ticket,
            LockMode mode,
            String owner,
            String session,

            @Schema(description = "Position in the queue, starting at 1; waiters that may be overtaken do not count")
            int position,

            List<AheadView> ahead,
            List<HolderView> holders,

            @Schema(description = "How much longer a lock-delay or minimum hold keeps a requested lock unavailable")
            @Nullable
            Long delayRemainingMillis,

            @Schema(description = "The chain of blocking owners, ending at an owner that is not waiting")
            List<LinkView> why)
            implements AcquisitionView {}

    static WaitingView waiting(LockTicketView ticket, List<WaitEdge> waits, long nowMillis, SessionLeases leases) {
        long delayMillis = Math.max(0, ticket.delayedUntilMillis() - nowMillis);
        return new WaitingView(
                ticket.lock().value(),
                ticket.grants().size() == 1
                        ? null
                        : ticket.grants().stream()
                                .map(grant -> new WantView(grant.lock().value(), grant.mode()))
                                .toList(),
                "WAITING",
                ticket.ticket().toString(),
                ticket.mode(),
                ticket.owner().name(),
                ticket.owner().session().toString(),
                ticket.position(),
                ticket.ahead().stream().map(AheadView::of).toList(),
                ticket.holders().stream()
                        .map(holder -> HolderView.of(holder, nowMillis))
                        .toList(),
                delayMillis == 0 ? null : delayMillis,
                waits.stream().map(link -> LinkView.of(link, nowMillis, leases)).toList());
    }
}
