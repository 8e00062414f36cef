package io.holdfast.lock.web;

import io.holdfast.core.Owner;
import io.holdfast.lock.Deadlock;
import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.web.MultiLockResponses.GrantView;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** JSON responses with recorded deadlocks and forced releases. */
final class DeadlockResponses {

    private DeadlockResponses() {}

    /** An owner by its name and its session. */
    @Schema(name = "Owner")
    record OwnerView(String owner, String session) {

        static OwnerView of(Owner owner) {
            return new OwnerView(owner.name(), owner.session().toString());
        }
    }

    /** One edge of a cycle: an owner and what it waits for. */
    @Schema(name = "DeadlockLink")
    record LinkView(
            String owner,
            String session,
            String ticket,

            @Schema(description = "The lock it waits for") String waitsFor,

            @Schema(description = "The mode it requests") LockMode mode,

            @Schema(description = "The owner it waits for: the next in the cycle")
            OwnerView next,

            @Schema(description = "Whether the next owner holds the lock; otherwise it is earlier in the queue")
            boolean nextHolds,

            @Schema(description = "The mode that the next owner holds or requests")
            LockMode nextMode) {

        static LinkView of(Deadlock.Link link) {
            return new LinkView(
                    link.owner().name(),
                    link.owner().session().toString(),
                    link.ticket().toString(),
                    link.lock().value(),
                    link.mode(),
                    OwnerView.of(link.next()),
                    link.nextHolds(),
                    link.nextMode());
        }
    }

    /** A deadlock that was detected and resolved. */
    @Schema(name = "Deadlock")
    record DeadlockView(
            long deadlock,
            long agoMillis,

            @Schema(description = "The owner whose request closed the cycle")
            OwnerView closedBy,

            @Schema(description = "The owner whose wait was ended")
            OwnerView victim,

            String ticket,
            List<LinkView> cycle,

            @Schema(description = "The locks that the victim held, and should release so that others can proceed")
            List<GrantView> heldByVictim,

            long retryAfterMillis) {

        static @Nullable DeadlockView of(@Nullable Deadlock deadlock, long nowMillis) {
            return deadlock == null ? null : known(deadlock, nowMillis);
        }

        static DeadlockView known(Deadlock deadlock, long nowMillis) {
            return new DeadlockView(
                    deadlock.number(),
                    Math.max(0, nowMillis - deadlock.atMillis()),
                    OwnerView.of(deadlock.closedBy()),
                    OwnerView.of(deadlock.victim()),
                    deadlock.ticket().toString(),
                    deadlock.cycle().stream().map(LinkView::of).toList(),
                    deadlock.heldByVictim().stream().map(GrantView::of).toList(),
                    deadlock.retryAfterMillis());
        }
    }

    /** The last deadlocks. */
    @Schema(name = "Deadlocks")
    record DeadlocksView(
            @Schema(description = "Total number of deadlocks detected")
            long found,

            @Schema(description = "The latest 100, newest first")
            List<DeadlockView> deadlocks) {}

    /** A hold that was force-released. */
    @Schema(name = "ForcedRelease")
    record ForcedView(
            String lock,
            long agoMillis,
            OwnerView holder,
            LockMode mode,
            String token,
            String reason,

            @Schema(description = "The actor named in the request; empty if a grace period ended")
            String by) {

        static ForcedView of(ForcedRelease release, long nowMillis) {
            return new ForcedView(
                    release.lock().value(),
                    Math.max(0, nowMillis - release.atMillis()),
                    OwnerView.of(release.owner()),
                    release.mode(),
                    release.token().toString(),
                    release.reason(),
                    release.by());
        }
    }

    /** The last forced releases. */
    @Schema(name = "ForcedReleases")
    record ForcedReleasesView(
            @Schema(description = "The latest 100, newest first")
            List<ForcedView> forcedReleases) {}
}
