package io.holdfast.web;

import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.SessionBounds;
import io.holdfast.core.SessionId;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command of an existing session, or of an implicit one that is opened for it.
 *
 * @param implicitSession the session to open; null if the request names one
 * @param leaseMillis the lease that the command requests; 0 if there is none
 */
public record SessionRequest<C extends Command>(
        @Nullable ImplicitSession implicitSession, C command, long leaseMillis) {

    private static final long TTL_MILLIS_DEFAULT = 30_000;

    /**
     * Parses the fields of a request that identify its owner.
     *
     * @param field the name of the field for the owner
     * @param command creates the command for a given session
     */
    public static <C extends Command> SessionRequest<C> parse(
            @Nullable String session,
            String field,
            @Nullable String owner,
            @Nullable String ttl,
            RandomIds randomIds,
            Function<SessionId, C> command) {
        if (session != null && ttl != null) {
            throw ProblemException.badRequest(
                    "\"ttl\" applies only to an implicit session; omit it, or omit \"session\"");
        }
        var implicitSession = session == null ? implicitSession(field, owner, ttl, randomIds) : null;
        var holder = implicitSession == null ? RequestInput.session(session) : implicitSession.session();
        return RequestInput.valid(() -> new SessionRequest<>(implicitSession, command.apply(holder), 0));
    }

    private static ImplicitSession implicitSession(
            String field, @Nullable String owner, @Nullable String ttl, RandomIds randomIds) {
        if (owner == null || owner.isBlank()) {
            throw ProblemException.badRequest(
                    "\"" + field + "\" is missing: name the owner, or an existing \"session\"");
        }
        long ttlMillis = ttl == null
                ? TTL_MILLIS_DEFAULT
                : Durations.millis("ttl", ttl, SessionBounds.TTL_MILLIS_MIN, SessionBounds.TTL_MILLIS_MAX);
        return RequestInput.valid(() -> new ImplicitSession(randomIds.session(), owner, ttlMillis, ttl == null));
    }

    public SessionRequest<C> withLease(long millis) {
        return new SessionRequest<>(implicitSession, command, millis);
    }

    /**
     * The request for a cluster of this feature level. Before sessions can cover leases, a fixed ttl covers the first
     * one. A lease beyond the longest ttl has to wait for the upgrade.
     */
    public SessionRequest<C> atLevel(int level) {
        if (level >= FeatureBound.SAFE_DEFAULTS || implicitSession == null) {
            return this;
        }
        long ttlMillis = ttlMillis(implicitSession);
        return ttlMillis > SessionBounds.TTL_MILLIS_MAX
                ? this
                : new SessionRequest<>(
                        new ImplicitSession(implicitSession.session(), implicitSession.name(), ttlMillis),
                        command,
                        leaseMillis);
    }

    /** The ttl of the implicit session once the request is granted; null if there is none. */
    public @Nullable Long ttlMillis() {
        return implicitSession == null ? null : ttlMillis(implicitSession);
    }

    private long ttlMillis(ImplicitSession session) {
        return session.coversLeases() ? Math.max(session.ttlMillis(), leaseMillis) : session.ttlMillis();
    }
}
