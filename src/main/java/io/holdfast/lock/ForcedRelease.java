package io.holdfast.lock;

import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;

/**
 * The record of a hold that was force-released.
 *
 * @param atMillis cluster time
 * @param by who ended it; empty if the grace period of a request to revoke ended
 */
public record ForcedRelease(
        long sequence,
        long atMillis,
        LockName lock,
        Owner owner,
        LockMode mode,
        FencingToken token,
        String reason,
        String by) {}
