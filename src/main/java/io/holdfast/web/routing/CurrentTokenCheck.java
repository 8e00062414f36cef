package io.holdfast.web.routing;

import io.holdfast.core.Guard;

/**
 * Checks that a fencing token is genuine, before a guard goes to a data group. Data groups have no lock state and only
 * track the highest token they have seen, so a forged high token would lock out the real holders there.
 */
public interface CurrentTokenCheck {

    /** Whether this is the current token of the lock; a linearizable read. */
    boolean admits(Guard guard);
}
