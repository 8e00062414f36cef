package io.holdfast.spring;

import io.holdfast.client.GrantLostException;
import io.holdfast.client.Hold;
import io.holdfast.client.Holdfast;
import io.holdfast.client.LockOptions;
import io.holdfast.client.Locks;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A ShedLock provider backed by Holdfast locks.
 *
 * <p>As with ShedLock's database providers, a job excludes others until it ends or {@code lockAtMostFor} has elapsed, even
 * if its instance crashes or is disconnected; in that case for a day at most. The same holds for {@code lockAtLeastFor}.
 *
 * <p>The loss of a lock is logged. If it occurs before {@code lockAtMostFor} has elapsed, a job that runs through {@code
 * SchedulerLock} or a {@link LockingTaskExecutor} is also interrupted.
 */
public final class HoldfastLockProvider implements ExtensibleLockProvider {

    /** The maximum lease. Longer locks have no lease and last until the session ends. */
    private static final Duration LEASE_MAX = Duration.ofDays(1);

    /** The minimum lease; the server treats zero as no lease. */
    private static final Duration LEASE_MIN = Duration.ofMillis(1);

    private static final Duration SESSION_TTL_MIN = Duration.ofSeconds(2);

    private final Locks locks;
    private final String prefix;

    /** The time to live of the client's session, or the minimum if it is unknown. */
    private final Duration sessionTtl;

    /** Creates a provider that uses job names as lock names. */
    public HoldfastLockProvider(Holdfast holdfast) {
        this(holdfast, "");
    }

    /**
     * Creates a provider that prefixes its lock names.
     *
     * @param prefix separates these locks from those of other applications
     */
    public HoldfastLockProvider(Holdfast holdfast, String prefix) {
        this(holdfast, prefix, SESSION_TTL_MIN);
    }

    HoldfastLockProvider(Holdfast holdfast, String prefix, Duration sessionTtl) {
        locks = holdfast.locks();
        this.prefix = prefix;
        this.sessionTtl = sessionTtl;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        var options = LockOptions.atOnce();
        boolean hasLease = configuration.getLockAtMostFor().compareTo(LEASE_MAX) <= 0;
        if (hasLease) {
            options = options.lease(lease(configuration));
        }
        if (configuration.getLockAtLeastFor().compareTo(Duration.ZERO) > 0) {
            options = options.minHold(configuration.getLockAtLeastFor());
        }
        // The reservation comes first, because a lock that was acquired in vain would keep its minimum hold.
        var reservation = new JobReservation(locks, prefix + configuration.getName(), sessionTtl);
        Optional<Hold> hold = Optional.empty();
        try {
            if (reservation.tryAcquire(lease(configuration))) {
                hold = locks.tryAcquire(Set.of(prefix + configuration.getName()), options);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (hold.isEmpty()) {
                reservation.release();
            }
        }
        return hold.flatMap(held -> {
            var job = new JobExecution(configuration.getName());
            held.onLost(job::onLost);
            return new TaskLock(configuration, held, reservation, job, hasLease).reserve();
        });
    }

    private static Duration lease(LockConfiguration configuration) {
        var time = configuration.getLockAtMostFor();
        return time.compareTo(LEASE_MAX) > 0 ? LEASE_MAX : time.compareTo(LEASE_MIN) < 0 ? LEASE_MIN : time;
    }

    /** The lock for one execution of a job. */
    private static final class TaskLock extends AbstractSimpleLock {

        private final Hold hold;
        private final JobExecution job;
        private final boolean hasLease;
        private final JobReservation reservation;

        TaskLock(
                LockConfiguration configuration,
                Hold hold,
                JobReservation reservation,
                JobExecution job,
                boolean hasLease) {
            super(configuration);
            this.hold = hold;
            this.job = job;
            this.hasLease = hasLease;
            this.reservation = reservation;
        }

        /** Makes this lock outlast its session, or else releases it. */
        Optional<SimpleLock> reserve() {
            boolean isReserved = false;
            try {
                isReserved = reservation.tryExtend(lease(lockConfiguration));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                if (!isReserved) {
                    doUnlock();
                }
            }
            return isReserved ? Optional.of(this) : Optional.empty();
        }

        @Override
        protected void doUnlock() {
            job.finish();
            release();
        }

        private void release() {
            try {
                hold.close();
            } catch (GrantLostException e) {
                job.onLost(e.loss());
            } finally {
                reservation.release();
            }
        }

        /** Only leases can be extended, so a lock without a lease gets one when a minimum hold is added. */
        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration changed) {
            var atLeast = changed.getLockAtLeastFor();
            boolean needsLease =
                    hasLease || !atLeast.isZero() || changed.getLockAtMostFor().compareTo(LEASE_MAX) <= 0;
            try {
                if (needsLease) {
                    hold.extend(lease(changed), atLeast);
                }
            } catch (GrantLostException e) {
                release();
            }
            return hold.isHeld()
                    ? new TaskLock(changed, hold, reservation, job, needsLease).reserve()
                    : Optional.empty();
        }
    }
}
