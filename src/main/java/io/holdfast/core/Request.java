package io.holdfast.core;

import org.jspecify.annotations.Nullable;

/**
 * A command with its idempotency key and its conditions, as it is written to the log.
 *
 * @param key identifies retries of the request; null for what the leader itself proposes
 * @param fingerprint a hash of the request, so that a different request under the same key is rejected
 * @param implicitSession the implicit session to open first, if any
 * @param guard the condition that must hold when the request is applied, otherwise it changes nothing; null if there
 *     is none
 */
public record Request(
        @Nullable IdempotencyKey key,
        long fingerprint,
        @Nullable ImplicitSession implicitSession,
        @Nullable Guard guard,
        Command command) {

    public Request(
            @Nullable IdempotencyKey key,
            long fingerprint,
            @Nullable ImplicitSession implicitSession,
            Command command) {
        this(key, fingerprint, implicitSession, null, command);
    }
}
