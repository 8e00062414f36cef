package io.holdfast.lock;

import io.holdfast.core.Bounds;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.ResourceCounter;
import io.holdfast.core.SessionId;
import io.holdfast.core.Since;
import io.holdfast.core.TicketId;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands of locks. */
public sealed interface LockCommand extends Command {

    @Override
    default void countResources(ResourceCounter counter) {
        Consumer<LockName> count = lock -> counter.count(ResourceCounter.Kind.LOCK, lock, "");
        switch (this) {
            case Acquire acquire -> acquire.wants().forEach(want -> count.accept(want.lock()));
            case Release release -> release.holdRefs().forEach(hold -> count.accept(hold.lock()));
            case Extend extend -> extend.holdRefs().forEach(hold -> count.accept(hold.lock()));
            case ExtendMinHold extend -> extend.extension().countResources(counter);
            case Convert convert -> count.accept(convert.holdRef().lock());
            case RequestRevoke revoke -> count.accept(revoke.lock());
            case ForceRelease release -> count.accept(release.lock());
            case Cancel _, Claim _ -> {
                // These complete an acquisition that has been counted.
            }
        }
    }

    /**
     * Acquires all the locks or none, or joins all their queues with one ticket. A request for a single lock that the
     * owner already holds is granted as a re-entry, which is counted.
     *
     * @param wants each lock once; stored in order of name
     */
    record Acquire(List<LockRequest> wants, Owner owner, AcquireOptions options) implements LockCommand {

        public Acquire {
            wants = wants.stream()
                    .sorted(Comparator.comparing(LockRequest::lock))
                    .toList();
            if (wants.isEmpty() || wants.size() > LockLimits.WANTS_MAX) {
                throw new IllegalArgumentException("a request must name 1 to " + LockLimits.WANTS_MAX + " locks");
            }
            for (int i = 1; i < wants.size(); i++) {
                if (wants.get(i).lock().equals(wants.get(i - 1).lock())) {
                    throw new IllegalArgumentException("a request must name each lock once: "
                            + wants.get(i).lock());
                }
            }
        }

        public Acquire(LockName lock, Owner owner, LockMode mode, long waitMillis, long leaseMillis) {
            this(List.of(new LockRequest(lock, mode)), owner, AcquireOptions.plain(waitMillis, leaseMillis));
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
     * Releases all the locks or none. The tokens must be those of the grants, so that a late release cannot end a newer
     * hold.
     *
     * @param owner the name of the owner within the session; may be null if only one of its owners holds the lock
     * @param count how many acquisitions of the owner to release; more than there are releases all
     */
    record Release(
            List<HoldRef> holdRefs,
            SessionId session,
            @Nullable String owner,
            int count) implements LockCommand {

        public Release {
            holdRefs = checked(holdRefs);
            Owner.checkName(owner);
            if (count < 1 || count > LockLimits.HOLD_COUNT_MAX) {
                throw new IllegalArgumentException("count must be between 1 and " + LockLimits.HOLD_COUNT_MAX);
            }
        }

        public Release(LockName lock, SessionId session, @Nullable String owner, FencingToken token, int count) {
            this(List.of(new HoldRef(lock, token)), session, owner, count);
        }
    }

    /**
     * Extends the leases of all the holds or of none, to at least this long from now. A hold without a lease gets one.
     */
    record Extend(
            List<HoldRef> holdRefs,
            SessionId session,
            @Nullable String owner,
            long leaseMillis) implements LockCommand {

        public Extend {
            holdRefs = checked(holdRefs);
            Owner.checkName(owner);
            Bounds.checkMillis("lease", leaseMillis, 0, LockLimits.LEASE_MILLIS_MAX);
            if (leaseMillis == 0) {
                throw new IllegalArgumentException(
                        "lease must be longer than 0s; an extension cannot make a lease unlimited");
            }
        }

        public Extend(LockName lock, SessionId session, @Nullable String owner, FencingToken token, long leaseMillis) {
            this(List.of(new HoldRef(lock, token)), session, owner, leaseMillis);
        }
    }

    /**
     * Extends holds, and keeps their locks unavailable to others for at least this long from now, even if they are
     * released earlier. Nodes of feature level 1 do not support this command.
     */
    record ExtendMinHold(Extend extension, long minHoldMillis) implements LockCommand, FeatureBound {

        public ExtendMinHold {
            Bounds.checkMillis("minHold", minHoldMillis, 0, LockLimits.MIN_HOLD_MILLIS_MAX);
        }

        @Override
        public SessionId session() {
            return extension.session();
        }

        @Override
        public int featureLevel() {
            return FeatureBound.NAMES;
        }
    }

    /**
     * Converts a hold to another mode: to a weaker one at once; to a stronger one when no other holder conflicts, ahead
     * of all other waiters. Until then, and if it fails, the hold stays as it was.
     *
     * @param options how long to wait and what to do in a deadlock; its lease, minimum hold, claim and strategy are
     *     ignored
     */
    record Convert(
            HoldRef holdRef, SessionId session, @Nullable String owner, LockMode to, AcquireOptions options)
            implements LockCommand {

        public Convert {
            Owner.checkName(owner);
        }
    }

    /**
     * Cancels a wait. If the ticket was granted already, its locks are released, but a granted conversion remains in
     * effect.
     */
    record Cancel(TicketId ticket, SessionId session) implements LockCommand {}

    /** Confirms the grant of a ticket; a grant that is not claimed in time passes to the next waiter. */
    record Claim(TicketId ticket, SessionId session) implements LockCommand {}

    /**
     * Asks the holders to release the lock.
     *
     * @param graceMillis how long they have to release it
     * @param force whether the remaining holds are force-released after that time
     */
    record RequestRevoke(LockName lock, String reason, long graceMillis, boolean force) implements LockCommand {

        public RequestRevoke {
            LockLimits.checkText("reason", reason);
            Bounds.checkMillis("grace", graceMillis, 0, LockLimits.REVOKE_GRACE_MILLIS_MAX);
        }
    }

    /**
     * Force-releases holds of the lock.
     *
     * @param token only the holds with this token; null for all
     * @param owner only the holds of owners with this name; null for all
     * @param by the actor, recorded for auditing
     * @param delayMillis how long the lock stays unavailable to others, at least
     * @param ownerSession only the holds of owners in this session; null for all
     */
    record ForceRelease(
            LockName lock,
            @Nullable FencingToken token,
            @Nullable String owner,
            String reason,
            String by,
            long delayMillis,
            @Since(FeatureBound.SAFE_DEFAULTS) @Nullable SessionId ownerSession)
            implements LockCommand {

        /** Creates a command that affects the holders of all sessions. */
        public ForceRelease(
                LockName lock,
                @Nullable FencingToken token,
                @Nullable String owner,
                String reason,
                String by,
                long delayMillis) {
            this(lock, token, owner, reason, by, delayMillis, null);
        }

        public ForceRelease {
            Owner.checkName(owner);
            LockLimits.checkText("reason", reason);
            LockLimits.checkText("by", by);
            Bounds.checkMillis("lockDelay", delayMillis, 0, LockLimits.DELAY_MILLIS_MAX);
        }
    }

    private static List<HoldRef> checked(List<HoldRef> holdRefs) {
        if (holdRefs.isEmpty() || holdRefs.size() > LockLimits.WANTS_MAX) {
            throw new IllegalArgumentException("a request must name 1 to " + LockLimits.WANTS_MAX + " locks");
        }
        var sorted =
                holdRefs.stream().sorted(Comparator.comparing(HoldRef::lock)).toList();
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i).lock().equals(sorted.get(i - 1).lock())) {
                throw new IllegalArgumentException(
                        "a request must name each lock once: " + sorted.get(i).lock());
            }
        }
        return sorted;
    }
}
