package io.holdfast.lock;

import java.util.List;

/**
 * The state of a lock as clients see it.
 *
 * @param holders the first holders, in order of their grants
 * @param holderCount how many holders there are in total
 * @param waiters the first waiters, in order of the queue
 * @param waiterCount how many waiters there are in total
 * @param delayedUntilMillis the cluster time until which a lock-delay or minimum hold keeps the lock unavailable; 0 if
 *     none does
 */
public record LockView(
        LockName lock,
        List<LockHolder> holders,
        int holderCount,
        List<LockWaiter> waiters,
        int waiterCount,
        long delayedUntilMillis) {

    public boolean isFree() {
        return holders.isEmpty() && delayedUntilMillis == 0;
    }
}
