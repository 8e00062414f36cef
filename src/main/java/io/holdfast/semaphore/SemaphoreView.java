package io.holdfast.semaphore;

import java.util.List;

/**
 * The state of a semaphore as clients see it.
 *
 * @param permits its size
 * @param held how many permits are held, claimed or not; may exceed the size after the semaphore was made smaller
 * @param drained whether it has stopped granting permits
 * @param holders the oldest holds
 * @param holderCount how many holds there are in total
 * @param waiters the first waiters, in order of the queue
 * @param waiterCount how many waiters there are in total
 */
public record SemaphoreView(
        SemaphoreName semaphore,
        int permits,
        int held,
        boolean drained,
        List<SemaphoreHolder> holders,
        int holderCount,
        List<SemaphoreWaiter> waiters,
        int waiterCount) {

    public int available() {
        return Math.max(0, permits - held);
    }
}
