package io.holdfast.session;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.HeapSize;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Machine;
import io.holdfast.core.Rejection;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.SessionId;
import io.holdfast.core.SessionOptions;
import io.holdfast.core.Stamp;
import io.holdfast.core.UsageReport;
import io.holdfast.session.SessionCommand.AdvanceSequence;
import io.holdfast.session.SessionCommand.EndSession;
import io.holdfast.session.SessionCommand.ExpireSession;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.session.SessionCommand.VerifyReplicas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The live sessions of a group. A session lives until it is ended on request, until its lease expires because the
 * leader has not heard from it for its TTL, or, if it is implicit, until it holds nothing and waits for nothing.
 *
 * <p>Invariants: INV-1 the id of an ended session is never reused; INV-2 a session's end reaches every primitive in
 * the same step.
 */
public final class SessionMachine implements Machine<SessionCommand>, SessionOptions {

    /** The heap size of a session excluding strings, including the leader's timer. */
    private static final int ROW_HEAP_BYTES = 240;

    private static final int METADATA_HEAP_BYTES = 48;

    private static final class Session {
        private final SessionView opened;
        private long ttlMillis;
        private long generation;

        private Session(SessionView opened) {
            this.opened = opened;
            this.ttlMillis = opened.ttlMillis();
            this.generation = opened.generation();
        }

        private SessionView view() {
            return opened.with(ttlMillis, generation);
        }
    }

    private final TreeMap<SessionId, Session> sessions = new TreeMap<>();

    /** The number of sessions of each principal, derived from the sessions. */
    private final TreeMap<String, Integer> owned = new TreeMap<>();

    private long textBytes;

    @Override
    public CommandOutcome<?> apply(Stamp at, SessionCommand command) {
        return switch (command) {
            case OpenSession open -> open(at, open, "");
            case EndSession end -> CommandOutcome.of(new SessionResult.Ended(end.session()), end(end.session()));
            case ExpireSession expire -> expire(expire);
            case AdvanceSequence _, VerifyReplicas _ -> CommandOutcome.of(new SessionResult.Advanced(at.sequence()));
        };
    }

    /**
     * Opens a session for a principal.
     *
     * @param principal the owner of the session; empty without authentication
     */
    public CommandOutcome<?> open(Stamp at, OpenSession open, String principal) {
        return open(new SessionView(
                open.opened(),
                open.name(),
                open.ttlMillis(),
                open.lockDelayMillis(),
                false,
                open.metadata(),
                at.millis(),
                at.sequence(),
                principal,
                false));
    }

    /** Opens the implicit session of a request. It has no default lock-delay, because the request sets its own. */
    public CommandOutcome<?> open(Stamp at, ImplicitSession implicitSession, String principal) {
        return open(new SessionView(
                implicitSession.session(),
                implicitSession.name(),
                implicitSession.ttlMillis(),
                0,
                true,
                Collections.emptyMap(),
                at.millis(),
                at.sequence(),
                principal,
                implicitSession.coversLeases()));
    }

    private CommandOutcome<?> open(SessionView opened) {
        var id = opened.session();
        if (sessions.containsKey(id)) {
            return CommandOutcome.of((Result) new Rejection.SessionTaken(id));
        }
        if (sessions.size() >= SessionLimits.SESSIONS_MAX) {
            return CommandOutcome.of((Result) new Rejection.SessionsExhausted(SessionLimits.SESSIONS_MAX));
        }
        put(opened);
        return CommandOutcome.of(
                new SessionResult.Opened(id, opened.ttlMillis()), new SessionEvent.Opened(id, opened.ttlMillis()));
    }

    private void put(SessionView opened) {
        sessions.put(opened.session(), new Session(opened));
        textBytes += textBytes(opened);
        owned.merge(opened.principal(), 1, Integer::sum);
    }

    private boolean remove(SessionId id) {
        var removed = sessions.remove(id);
        if (removed == null) {
            return false;
        }
        textBytes -= textBytes(removed.opened);
        owned.compute(removed.opened.principal(), (_, count) -> count == null || count == 1 ? null : count - 1);
        return true;
    }

    private static long textBytes(SessionView session) {
        long bytes = HeapSize.of(session.name()) + HeapSize.of(session.principal());
        for (var entry : session.metadata().entrySet()) {
            bytes += HeapSize.of(entry.getKey()) + HeapSize.of(entry.getValue()) + METADATA_HEAP_BYTES;
        }
        return bytes;
    }

    /** The number of sessions of the principal. */
    public int count(String principal) {
        return owned.getOrDefault(principal, 0);
    }

    private SessionEvent end(SessionId id) {
        if (!remove(id)) {
            throw new IllegalStateException("cannot end a session that is not alive: " + id);
        }
        return new SessionEvent.Ended(id, SessionEvent.Cause.REQUESTED);
    }

    private CommandOutcome<?> expire(ExpireSession expire) {
        var session = sessions.get(expire.expired());
        if (session == null || session.generation != expire.generation()) {
            return CommandOutcome.of(new SessionResult.Spared(expire.expired()));
        }
        remove(expire.expired());
        return CommandOutcome.of(
                new SessionResult.Expired(expire.expired()),
                new SessionEvent.Ended(expire.expired(), SessionEvent.Cause.EXPIRED));
    }

    /** Records that a command of the session was applied; returns false if the session does not exist. */
    public boolean touch(Stamp at, SessionId id) {
        var session = sessions.get(id);
        if (session == null) {
            return false;
        }
        session.generation = at.sequence();
        return true;
    }

    /**
     * Raises the TTL of a session that {@link SessionView#coversLeases covers leases}, so that it needs no keepalive
     * before they end.
     *
     * @param leasedUntilMillis the end of the session's longest lease
     */
    public void coverLeases(Stamp at, SessionId id, LongSupplier leasedUntilMillis) {
        var session = sessions.get(id);
        if (session != null && session.opened.coversLeases()) {
            session.ttlMillis = Math.max(session.ttlMillis, leasedUntilMillis.getAsLong() - at.millis());
        }
    }

    /**
     * Whether the principal may use the session. Always true if the session has no owner or does not exist, or if
     * authentication is off.
     */
    public boolean isOpenTo(SessionId id, String principal) {
        var session = sessions.get(id);
        return session == null || principal.isEmpty() || session.opened.isOpenTo(principal);
    }

    public boolean isAlive(SessionId id) {
        return sessions.containsKey(id);
    }

    public boolean isImplicit(SessionId id) {
        var session = sessions.get(id);
        return session != null && session.opened.implicit();
    }

    /** Ends an implicit session that no primitive uses any more. */
    public SessionEvent endUnused(SessionId id) {
        remove(id);
        return new SessionEvent.Ended(id, SessionEvent.Cause.UNUSED);
    }

    /** Ends a session because a primitive has requested it. */
    public SessionEvent endForced(SessionId id) {
        remove(id);
        return new SessionEvent.Ended(id, SessionEvent.Cause.GIVEN_UP);
    }

    public int count() {
        return sessions.size();
    }

    public @Nullable SessionView find(SessionId id) {
        var session = sessions.get(id);
        return session == null ? null : session.view();
    }

    /** Up to {@code limit} sessions whose name starts with the prefix, in order of id, after {@code after}. */
    public List<SessionView> list(String namePrefix, @Nullable SessionId after, int limit) {
        return list(session -> session.name().startsWith(namePrefix), after, limit);
    }

    /** Up to {@code limit} sessions that match the predicate, in order of id, after {@code after}. */
    public List<SessionView> list(Predicate<SessionView> chosen, @Nullable SessionId after, int limit) {
        var found = new ArrayList<SessionView>();
        var rest = after == null ? sessions : sessions.tailMap(after, false);
        for (var session : rest.values()) {
            if (found.size() == limit) {
                break;
            }
            if (chosen.test(session.opened)) {
                found.add(session.view());
            }
        }
        return found;
    }

    @Override
    public long lockDelayMillis(SessionId id) {
        var session = sessions.get(id);
        return session == null ? 0 : session.opened.lockDelayMillis();
    }

    /** The principal that opened the session; empty if there is none. */
    public String principalOf(SessionId id) {
        var session = sessions.get(id);
        return session == null ? "" : session.opened.principal();
    }

    /** The principal with the most sessions. */
    public LimitConsumer largestPrincipal() {
        return LimitConsumer.largestPrincipal(owned);
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.SESSIONS, largestPrincipal(), sessions.size(), SessionLimits.SESSIONS_MAX);
        LimitConsumer.divideHeap(report, owned, heapBytes());
    }

    @Override
    public long heapBytes() {
        return (long) sessions.size() * ROW_HEAP_BYTES + textBytes;
    }

    @Override
    public void save(RowSink rows) {
        sessions.values().forEach(session -> rows.put(session.view()));
    }

    @Override
    public void load(RowSource rows, int version) {
        while (rows.hasNext()) {
            var row = rows.take(SessionView.class);
            put(row);
        }
    }
}
