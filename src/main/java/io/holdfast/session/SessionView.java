package io.holdfast.session;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.SessionId;
import io.holdfast.core.Since;
import java.util.Map;

/**
 * The current state of a session.
 *
 * @param lockDelayMillis the default lock-delay: how long a lock stays unavailable to others after the session lost it
 * @param implicit whether a request opened it; it then ends when it holds and waits for nothing
 * @param openedMillis the cluster time at which it was opened
 * @param generation the log sequence of its last command
 * @param principal the owner, who alone may use it; empty if it was opened without authentication, in which case
 *     anyone may use it
 * @param coversLeases whether the TTL grows to the longest lease of its holds
 */
public record SessionView(
        SessionId session,
        String name,
        long ttlMillis,
        long lockDelayMillis,
        boolean implicit,
        Map<String, String> metadata,
        long openedMillis,
        long generation,
        String principal,
        @Since(FeatureBound.SAFE_DEFAULTS) boolean coversLeases) {

    boolean isOpenTo(String other) {
        return principal.isEmpty() || principal.equals(other);
    }

    SessionView with(long newTtlMillis, long newGeneration) {
        return new SessionView(
                session,
                name,
                newTtlMillis,
                lockDelayMillis,
                implicit,
                metadata,
                openedMillis,
                newGeneration,
                principal,
                coversLeases);
    }
}
