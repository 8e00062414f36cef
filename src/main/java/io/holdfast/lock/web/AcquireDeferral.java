package io.holdfast.lock.web;

import static io.holdfast.lock.LockPrimitive.LOCKS;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Command;
import io.holdfast.lock.LockCommand.Acquire;
import java.time.Duration;

/**
 * Decides how long an acquisition may wait to share the log entry of the next release. Behind another waiter it cannot
 * be granted before that release, which an entry of its own would only delay.
 *
 * <p>The decision affects only timing, so it may rest on stale state.
 */
final class AcquireDeferral {

    /** Also the longest delay in detecting a deadlock. */
    private static final long MILLIS_MAX = 20;

    /** The poll and the wait start with the commit, so a deferral must be a small fraction of both. */
    private static final int WAIT_DIVISOR = 10;

    private final CoordinationGroup coordinationGroup;

    AcquireDeferral(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
    }

    /** @param poll how long the request is held; a client that does not poll may send the release only after it */
    Duration of(Command command, Duration poll) {
        if (poll.isZero()
                || !(command instanceof Acquire acquire)
                || !coordinationGroup.readLocal(
                        LOCKS, (locks, _) -> locks.queries().queuesBehindWaiter(acquire))) {
            return Duration.ZERO;
        }
        long waitMillis = Math.min(poll.toMillis(), acquire.options().waitMillis());
        return Duration.ofMillis(Math.min(MILLIS_MAX, waitMillis / WAIT_DIVISOR));
    }
}
