package io.holdfast.lock;

import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import org.jspecify.annotations.Nullable;

/**
 * A hold as clients see it. Times are cluster milliseconds.
 *
 * @param leaseUntilMillis {@link Long#MAX_VALUE} if the hold has no lease
 * @param claimed false while a grant to a queued request has not been claimed
 * @param revocation the request to release the lock; null if there is none
 */
public record LockHolder(
        Owner owner,
        LockMode mode,
        FencingToken token,
        int holdCount,
        long sinceMillis,
        long leaseUntilMillis,
        String comment,
        boolean claimed,
        @Nullable Revocation revocation) {

    public boolean hasLease() {
        return leaseUntilMillis != LockHold.NEVER;
    }
}
