package io.holdfast.spring;

import io.holdfast.client.GrantLostException;
import io.holdfast.client.Hold;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.LockMode;
import io.holdfast.client.LockOptions;
import io.holdfast.client.Locks;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A second lock of a ShedLock job, which excludes other instances until {@code lockAtMostFor} even if the session ends.
 *
 * <p>Only a minimum hold outlasts its session, and it cannot be shortened. It does, however, block others only in the mode
 * in which the hold ends. The reservation is therefore held in mode U, and converted to the compatible S for its release.
 */
final class JobReservation {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final Locks locks;
    private final String name;
    private final Duration sessionTtl;
    private volatile @Nullable Hold hold;

    /** @param sessionTtl the time for which the job's own lock suffices, so that no second one is acquired */
    JobReservation(Locks locks, String job, Duration sessionTtl) {
        this.locks = locks;
        name = job + "#running";
        this.sessionTtl = sessionTtl;
    }

    /** Returns false if another instance has the reservation. It ends with the session until it is extended. */
    boolean tryAcquire(Duration time) throws InterruptedException {
        if (time.compareTo(sessionTtl) <= 0 || (hold != null && hold.isHeld())) {
            return true;
        }
        hold = locks.tryAcquire(
                        Set.of(name), LockOptions.atOnce().mode(LockMode.U).lease(time))
                .orElse(null);
        return hold != null;
    }

    /** Returns whether other instances are excluded for the given time from now, unless this one releases the job. */
    boolean tryExtend(Duration time) throws InterruptedException {
        try {
            boolean isAcquired = tryAcquire(time);
            if (hold != null) {
                hold.extend(time, time);
            }
            return isAcquired;
        } catch (GrantLostException e) {
            return false;
        }
    }

    /** Releases the reservation, in the background if the cluster is unavailable. */
    void release() {
        var held = hold;
        if (held != null && !tryRelease(held)) {
            Thread.ofVirtual().name("holdfast-job-release").start(() -> {
                while (!tryRelease(held)) {
                    LockSupport.parkNanos(RETRY_DELAY.toNanos());
                }
            });
        }
    }

    private static boolean tryRelease(Hold hold) {
        try {
            if (hold.isHeld()) {
                hold.convert(LockMode.S, Duration.ZERO);
            }
            hold.close();
            return true;
        } catch (GrantLostException e) {
            return true;
        } catch (HoldfastException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
