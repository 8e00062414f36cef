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
 * <p>A lock expires after {@code lockAtMostFor} or with the client's session, whichever comes first. For locks that
 * outlast a crash or an outage, use a client with a long session TTL. The cluster enforces {@code lockAtLeastFor} even
 * after the session has ended.
 *
 * <p>The loss of a lock is logged. If it occurs before {@code lockAtMostFor} has elapsed, a job that runs through {@code
 * SchedulerLock} or a {@link LockingTaskExecutor} is also interrupted.
 */
public final class HoldfastLockProvider implements ExtensibleLockProvider {

    /** The maximum lease. Longer locks have no lease and last until the session ends. */
    private static final Duration LEASE_MAX = Duration.ofDays(1);

    /** The minimum lease; the server treats zero as no lease. */
    private static final Duration LEASE_MIN = Duration.ofMillis(1);

    private final Locks locks;
    private final String prefix;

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
        locks = holdfast.locks();
        this.prefix = prefix;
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
        try {
            return locks.tryAcquire(Set.of(prefix + configuration.getName()), options)
                    .map(hold -> {
                        var job = new JobExecution(configuration.getName());
                        hold.onLost(job::onLost);
                        return new TaskLock(configuration, hold, job, hasLease);
                    });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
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

        TaskLock(LockConfiguration configuration, Hold hold, JobExecution job, boolean hasLease) {
            super(configuration);
            this.hold = hold;
            this.job = job;
            this.hasLease = hasLease;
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
            return hold.isHeld() ? Optional.of(new TaskLock(changed, hold, job, needsLease)) : Optional.empty();
        }
    }
}
