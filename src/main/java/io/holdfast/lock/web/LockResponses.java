package io.holdfast.lock.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.core.FencingToken;
import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockQueries.HeldLock;
import io.holdfast.lock.LockResult.Converted;
import io.holdfast.lock.LockTicketView;
import io.holdfast.lock.LockView;
import io.holdfast.lock.LockWaiter;
import io.holdfast.lock.Revocation;
import io.holdfast.web.RequestInput;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** JSON responses of locks. Durations are milliseconds; tokens and tickets are strings, because they have 64 bits. */
final class LockResponses {

    private LockResponses() {}

    /** Whether a token is the current one. */
    @Schema(name = "Fence")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record FenceView(
            String lock,

            @Schema(description = "Whether the given token is current; omitted if none was given") @Nullable
            Boolean valid,

            @Schema(description = "The current token; null while the lock has no holder") @JsonInclude @Nullable
            String token,

            List<HolderView> holders) {

        static FenceView of(LockView lock, @Nullable FencingToken shown, long nowMillis) {
            var current =
                    lock.holders().isEmpty() ? null : lock.holders().getFirst().token();
            return new FenceView(
                    lock.lock().value(),
                    shown == null ? null : shown.equals(current),
                    current == null ? null : current.toString(),
                    holdersOf(lock, nowMillis));
        }
    }

    /** A holder of a lock. */
    @Schema(name = "Holder")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record HolderView(
            String owner,
            String session,
            LockMode mode,
            String token,
            int holdCount,
            long heldMillis,

            @Schema(description = "Remaining lease time; omitted if the hold has no lease") @Nullable
            Long leaseRemainingMillis,

            @Schema(description = "The comment of the request that acquired it, if any") @Nullable
            String comment,

            @Schema(description = "False while a queued request's grant is unclaimed; otherwise omitted") @Nullable
            Boolean claimed,

            @Schema(description = "The request to release the lock, if there is one") @Nullable
            RevocationView revoke) {

        static HolderView of(LockHolder holder, long nowMillis) {
            return new HolderView(
                    holder.owner().name(),
                    holder.owner().session().toString(),
                    holder.mode(),
                    holder.token().toString(),
                    holder.holdCount(),
                    Math.max(0, nowMillis - holder.sinceMillis()),
                    leaseRemaining(holder, nowMillis),
                    holder.comment().isEmpty() ? null : holder.comment(),
                    holder.claimed() ? null : false,
                    RevocationView.of(holder.revocation(), nowMillis));
        }
    }

    /** A request to release a lock. */
    @Schema(name = "RevokeRequested")
    record RevocationView(
            String reason,

            @Schema(description = "Remaining grace period") long remainingMillis,

            @Schema(description = "Whether the hold is force-released after the grace period")
            boolean force) {

        static @Nullable RevocationView of(@Nullable Revocation revocation, long nowMillis) {
            return revocation == null
                    ? null
                    : new RevocationView(
                            revocation.reason(), Math.max(0, revocation.untilMillis() - nowMillis), revocation.force());
        }
    }

    /** A waiter of a lock. */
    @Schema(name = "Waiter")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record WaiterView(
            String ticket,
            String owner,
            String session,
            LockMode mode,

            @Schema(description = "Position in the queue, starting at 1; waiters that may be overtaken do not count")
            int position,

            long waitingMillis,

            @Schema(description = "How long until the wait times out")
            long remainingMillis,

            @Schema(description = "True if a holder waits to convert its hold to another mode") @Nullable
            Boolean conversion,

            @Schema(description = "Only if later requests may overtake this one", allowableValues = "skip") @Nullable
            String strategy,

            @Schema(description = "How many locks it waits for, if more than one") @Nullable
            Integer locks,

            @Schema(description = "The comment of the request, if any") @Nullable
            String comment) {

        static List<WaiterView> of(LockName lock, List<LockWaiter> queue, long nowMillis) {
            var views = new ArrayList<WaiterView>(queue.size());
            int position = 1;
            for (var waiter : queue) {
                views.add(new WaiterView(
                        waiter.ticket().toString(),
                        waiter.owner().name(),
                        waiter.owner().session().toString(),
                        waiter.mode(lock),
                        position,
                        Math.max(0, nowMillis - waiter.sinceMillis()),
                        Math.max(0, waiter.untilMillis() - nowMillis),
                        waiter.conversion() ? true : null,
                        waiter.reserves()
                                ? null
                                : RequestInput.word(waiter.options().strategy()),
                        waiter.wants().size() == 1 ? null : waiter.wants().size(),
                        waiter.options().comment().isEmpty()
                                ? null
                                : waiter.options().comment()));
                position += waiter.reserves() ? 1 : 0;
            }
            return views;
        }
    }

    /** The state of a lock. */
    @Schema(name = "Lock")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record StateView(
            String lock,

            @Schema(allowableValues = {"FREE", "HELD", "DELAYED"})
            String state,

            @Schema(description = "The strongest mode of its holders") @Nullable
            LockMode mode,

            @Nullable String token,

            @Schema(description = "The first holders, by default 100")
            List<HolderView> holders,

            int holderCount,
            int waiterCount,

            @Schema(description = "How much longer a lock-delay or minimum hold keeps the lock unavailable") @Nullable
            Long delayRemainingMillis,

            @Schema(description = "The first waiters, by default 100; omitted in lists") @Nullable
            List<WaiterView> waiters) {

        static StateView whole(LockView lock, long nowMillis) {
            return of(lock, nowMillis, WaiterView.of(lock.lock(), lock.waiters(), nowMillis));
        }

        static StateView row(LockView lock, long nowMillis) {
            return of(lock, nowMillis, null);
        }

        private static StateView of(LockView lock, long nowMillis, @Nullable List<WaiterView> waiters) {
            var holders = lock.holders();
            long delayMillis = Math.max(0, lock.delayedUntilMillis() - nowMillis);
            return new StateView(
                    lock.lock().value(),
                    !holders.isEmpty() ? "HELD" : delayMillis > 0 ? "DELAYED" : "FREE",
                    holders.isEmpty() ? null : strongest(holders),
                    holders.isEmpty() ? null : holders.getFirst().token().toString(),
                    holdersOf(lock, nowMillis),
                    lock.holderCount(),
                    lock.waiterCount(),
                    delayMillis == 0 ? null : delayMillis,
                    waiters);
        }

        private static LockMode strongest(List<LockHolder> holders) {
            var modes = EnumSet.noneOf(LockMode.class);
            holders.forEach(holder -> modes.add(holder.mode()));
            return modes.contains(LockMode.X) ? LockMode.X : modes.contains(LockMode.U) ? LockMode.U : LockMode.S;
        }
    }

    static List<HolderView> holdersOf(LockView lock, long nowMillis) {
        return lock.holders().stream()
                .map(holder -> HolderView.of(holder, nowMillis))
                .toList();
    }

    /** A page of locks. */
    @Schema(name = "LockPage")
    record PageView(
            List<StateView> locks,

            @Schema(description = "Cursor for the next page; null on the last page") @JsonInclude @Nullable
            String cursor) {}

    /** A hold after a release. */
    @Schema(name = "ReleasedLock")
    record ReleasedView(
            String lock,
            @Schema(allowableValues = {"RELEASED", "HELD"}) String state,
            int holdCount) {

        static ReleasedView of(String lock, int holdCount) {
            return new ReleasedView(lock, holdCount == 0 ? "RELEASED" : "HELD", holdCount);
        }
    }

    /** How many holders were asked to release a lock, or lost it to a forced release. */
    @Schema(name = "RevokedLock")
    record RevokedView(
            String lock,

            @Schema(allowableValues = {"REVOKE_REQUESTED", "FORCE_RELEASED"})
            String state,

            @Schema(description = "How many holders were affected")
            int holders) {}

    /** A hold whose lease was extended. */
    @Schema(name = "ExtendedLock")
    record ExtendedView(
            String lock, @Schema(allowableValues = "HELD") String state, long leaseMillis) {}

    /** A wait that its owner cancelled. */
    @Schema(name = "CancelledTicket")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record CancelledView(
            String ticket,

            @Schema(
                    description = "HELD if the ticket was a conversion that was granted before the cancellation",
                    allowableValues = {"CANCELLED", "RELEASED", "HELD"})
            String state,

            @Schema(description = "Only if a conversion was already granted") @Nullable
            String lock,

            @Schema(description = "The current mode of the hold; only if a conversion was already granted") @Nullable
            LockMode mode,

            @Schema(description = "The current token of the hold; only if a conversion was already granted") @Nullable
            String token) {

        static CancelledView of(String ticket, boolean released) {
            return new CancelledView(ticket, released ? "RELEASED" : "CANCELLED", null, null, null);
        }

        static CancelledView tooLate(String ticket, Converted converted) {
            return new CancelledView(
                    ticket,
                    "HELD",
                    converted.lock().value(),
                    converted.mode(),
                    converted.token().toString());
        }
    }

    /** A hold in the list of a session's resources. */
    @Schema(name = "SessionHold")
    record SessionHoldView(String lock, String owner, LockMode mode, String token, int holdCount) {

        static SessionHoldView of(HeldLock held) {
            var holder = held.holder();
            return new SessionHoldView(
                    held.lock().value(),
                    holder.owner().name(),
                    holder.mode(),
                    holder.token().toString(),
                    holder.holdCount());
        }
    }

    /** A wait in the list of a session's resources. */
    @Schema(name = "SessionWait")
    record SessionWaitView(String ticket, String lock, String owner, LockMode mode, int position) {

        static SessionWaitView of(LockTicketView ticket) {
            return new SessionWaitView(
                    ticket.ticket().toString(),
                    ticket.lock().value(),
                    ticket.owner().name(),
                    ticket.mode(),
                    ticket.position());
        }
    }

    static @Nullable Long leaseRemaining(LockHolder holder, long nowMillis) {
        return holder.hasLease() ? Math.max(0, holder.leaseUntilMillis() - nowMillis) : null;
    }
}
