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
 * @param revised whether the rules of {@link FeatureBound#RECLAMATION} apply: the key is retained for a minimum time, a
 *     temporary rejection is not stored, and old fencing tokens make room for new ones
 * @param guardCheckedAt a sequence that the coordination group had reached when it confirmed the guard; 0 if unknown
 * @param storedLevel see {@link StoredLevel} and {@link #level}
 */
public record Request(
        @Nullable IdempotencyKey key,
        long fingerprint,
        @Nullable ImplicitSession implicitSession,
        @Nullable Guard guard,
        Command command,
        @Since(FeatureBound.RECLAMATION) boolean revised,
        @Since(FeatureBound.RECLAMATION) long guardCheckedAt,
        @Since(FeatureBound.ISOLATION) int storedLevel) {

    /** Creates a request that follows the rules of the given feature level. */
    public Request(
            @Nullable IdempotencyKey key,
            long fingerprint,
            @Nullable ImplicitSession implicitSession,
            @Nullable Guard guard,
            Command command,
            int level,
            long guardCheckedAt) {
        this(
                key,
                fingerprint,
                implicitSession,
                guard,
                command,
                level >= FeatureBound.RECLAMATION,
                level >= FeatureBound.RECLAMATION ? guardCheckedAt : 0,
                StoredLevel.encode(level));
    }

    public Request(
            @Nullable IdempotencyKey key,
            long fingerprint,
            @Nullable ImplicitSession implicitSession,
            @Nullable Guard guard,
            Command command) {
        this(key, fingerprint, implicitSession, guard, command, FeatureBound.FIRST, 0);
    }

    public Request(
            @Nullable IdempotencyKey key,
            long fingerprint,
            @Nullable ImplicitSession implicitSession,
            Command command) {
        this(key, fingerprint, implicitSession, null, command);
    }

    /** Creates a request without an idempotency key, an implicit session or a guard. */
    public static Request unkeyed(Command command) {
        return new Request(null, 0, null, command);
    }

    public Request withCommand(Command other) {
        return new Request(key, fingerprint, implicitSession, guard, other, revised, guardCheckedAt, storedLevel);
    }

    /** The feature level whose rules apply to this request. */
    public int level() {
        return StoredLevel.decode(false, revised, storedLevel);
    }

    /** The authenticated sender; empty without authentication, and for a node's own requests. */
    public String principal() {
        return key == null ? "" : key.principal();
    }

    /** Whether a retry is executed again after this result, instead of receiving it again. */
    public boolean isRepeatedAfter(Result result) {
        return (revised && result.isTemporary()) || result instanceof Rejection.GuardUnconfirmed;
    }
}
