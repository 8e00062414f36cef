package io.holdfast.semaphore;

import io.holdfast.core.Bounds;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.Quota;
import io.holdfast.core.SessionId;
import io.holdfast.core.Since;
import io.holdfast.core.TicketId;
import org.jspecify.annotations.Nullable;

/** The commands of semaphores. */
public sealed interface SemaphoreCommand extends Command {

    /**
     * Creates or resizes a semaphore. If it was drained, it grants permits again. Waiting requests that exceed the new
     * size fail.
     *
     * @param onlyIfAbsent whether an existing semaphore is left as it is, and the command refused
     */
    record Define(
            SemaphoreName semaphore,
            int permits,
            @Since(FeatureBound.REVISED_RULES) boolean onlyIfAbsent,
            @Since(FeatureBound.RECLAMATION) @Nullable Quota quota)
            implements SemaphoreCommand {

        public Define(SemaphoreName semaphore, int permits) {
            this(semaphore, permits, false, null);
        }

        public Define {
            SemaphoreLimits.checkPermits(permits);
        }

        @Override
        public boolean needsRoom() {
            return true;
        }
    }

    /**
     * Stops granting permits. Holders keep their permits, waiters keep their places, and new requests may join the
     * queue.
     */
    record Drain(SemaphoreName semaphore) implements SemaphoreCommand {}

    /** Grants permits again after {@link Drain}. */
    record Undrain(SemaphoreName semaphore) implements SemaphoreCommand {}

    /** Deletes a semaphore that has no holders and no waiters. */
    record Delete(SemaphoreName semaphore) implements SemaphoreCommand {}

    /** Like {@link Delete}, but only if this principal has created the semaphore. */
    record DeleteOwn(SemaphoreName semaphore, String creator) implements SemaphoreCommand, FeatureBound {

        @Override
        public int featureLevel() {
            return RECLAMATION;
        }
    }

    /**
     * Acquires permits, or joins the queue. Each grant is a hold of its own, even if the owner already has others.
     *
     * @param waitMillis how long to wait in the queue; 0 does not queue
     * @param leaseMillis after how long the hold ends even if its session lives; 0 means no lease
     * @param claimMillis how soon a grant to a queued request must be claimed before it passes to the next waiters
     */
    record Acquire(
            SemaphoreName semaphore, Owner owner, int permits, long waitMillis, long leaseMillis, long claimMillis)
            implements SemaphoreCommand {

        public Acquire {
            SemaphoreLimits.checkPermits(permits);
            Bounds.checkMillis("wait", waitMillis, 0, SemaphoreLimits.WAIT_MILLIS_MAX);
            Bounds.checkMillis("lease", leaseMillis, 0, SemaphoreLimits.LEASE_MILLIS_MAX);
            Bounds.checkMillis(
                    "claim", claimMillis, SemaphoreLimits.CLAIM_MILLIS_MIN, SemaphoreLimits.CLAIM_MILLIS_MAX);
        }

        @Override
        public SessionId session() {
            return owner.session();
        }

        @Override
        public boolean needsRoom() {
            return true;
        }
    }

    /**
     * Releases permits. The token must be that of the grant, so that a late release cannot end a newer hold.
     *
     * @param owner the name of the owner within the session; may be null if only one of its owners has a grant with
     *     this token
     * @param permits how many to release; more than the hold has releases all
     */
    record Release(
            SemaphoreName semaphore,
            SessionId session,
            @Nullable String owner,
            FencingToken token,
            int permits) implements SemaphoreCommand {

        public Release {
            Owner.checkName(owner);
            SemaphoreLimits.checkPermits(permits);
        }
    }

    /** Extends the lease of a hold to at least this long from now. A hold without a lease gets one. */
    record Extend(
            SemaphoreName semaphore,
            SessionId session,
            @Nullable String owner,
            FencingToken token,
            long leaseMillis) implements SemaphoreCommand {

        public Extend {
            Owner.checkName(owner);
            Bounds.checkMillis("lease", leaseMillis, 0, SemaphoreLimits.LEASE_MILLIS_MAX);
            if (leaseMillis == 0) {
                throw new IllegalArgumentException(
                        "lease must be longer than 0s; an extension cannot make a lease unlimited");
            }
        }
    }

    /** Cancels a wait. If the ticket was granted already, its permits are released. */
    record Cancel(TicketId ticket, SessionId session) implements SemaphoreCommand {}

    /** Confirms the grant of a ticket. It is committed before a client is notified of the grant. */
    record Claim(TicketId ticket, SessionId session) implements SemaphoreCommand {}
}
