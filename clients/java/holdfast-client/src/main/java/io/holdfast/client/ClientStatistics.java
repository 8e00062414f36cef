package io.holdfast.client;

import java.time.Duration;

/**
 * A snapshot of a client's lock and session activity since it was created. Locks that are acquired together count as
 * one, and a thread's reentries are not counted.
 *
 * @param locksHeld the number of locks currently held
 * @param locksAcquired the number of successful acquisitions
 * @param locksNotAcquired the number of acquisitions that were rejected, timed out, were interrupted or failed
 * @param locksReleased the number of locks released normally
 * @param locksLost the number of locks lost before their release, including expired leases
 * @param lockWaitTime the total duration of all acquisitions, successful or not
 * @param lockHoldTime the total time for which the released and the lost locks were held
 * @param isSessionAlive whether the client has a live session; it has none until it first needs one
 * @param sessionsOpened the number of sessions opened
 * @param sessionsLost the number of sessions that ended other than by closing the client
 */
public record ClientStatistics(
        long locksHeld,
        long locksAcquired,
        long locksNotAcquired,
        long locksReleased,
        long locksLost,
        Duration lockWaitTime,
        Duration lockHoldTime,
        boolean isSessionAlive,
        long sessionsOpened,
        long sessionsLost) {}
