package io.holdfast.simulation;

import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.session.SessionCommand.ExpireSession;
import io.holdfast.session.SessionEvent.Ended;
import io.holdfast.session.SessionResult.Spared;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The duties of a leader for one term: it stamps the time, batches requests, keeps the session timers in memory, and
 * proposes expiries and ticks. All this state is lost with its leadership.
 */
final class SimulatedLeader {

    /** A request with the client that waits for its result; null for requests of the leader itself. */
    record Call(@Nullable SimulatedClient client, Request request) {}

    private static final int BATCH_MAX = 8;

    private final SimulatedNode node;
    private final int readyIndex;
    private final Map<SessionId, Long> leases = new TreeMap<>();
    private final TreeSet<SessionId> proposedExpiries = new TreeSet<>();
    private final List<Call> inbox = new ArrayList<>();
    private final Map<Integer, List<Call>> inFlight = new HashMap<>();
    private boolean ready;
    private long readyAt;
    private long readyMillis;

    /** @param readyIndex the last entry of earlier terms; the leader is ready once it has applied it */
    SimulatedLeader(SimulatedNode node, int readyIndex) {
        this.node = node;
        this.readyIndex = readyIndex;
    }

    SimulatedNode node() {
        return node;
    }

    boolean isReady(long now) {
        if (!ready && node.applied() >= readyIndex) {
            ready = true;
            readyAt = now;
            readyMillis = node.replica().last().millis();
            node.replica()
                    .sessions()
                    .list("", null, Integer.MAX_VALUE)
                    .forEach(session -> renew(session.session(), now));
        }
        return ready;
    }

    /** Renews the session for its full ttl, and returns the new expiry time. */
    private long renew(SessionId id, long now) {
        var session = node.replica().sessions().find(id);
        long until = session == null ? now : now + session.ttlMillis();
        leases.put(id, until);
        return until;
    }

    void accept(Call call) {
        inbox.add(call);
    }

    /**
     * Handles a keepalive, which bypasses the log. Returns the session's new expiry time, or null if it is expiring or
     * has ended.
     */
    @Nullable
    Long keepAlive(SessionId session, long now) {
        return proposedExpiries.contains(session) || !node.replica().sessions().isAlive(session)
                ? null
                : renew(session, now);
    }

    /** Proposes the expiry of sessions without keepalives. */
    void look(long now) {
        leases.forEach((id, until) -> {
            var session = node.replica().sessions().find(id);
            if (until <= now && session != null && proposedExpiries.add(id)) {
                inbox.add(new Call(null, new Request(null, 0, null, new ExpireSession(id, session.generation()))));
            }
        });
    }

    /**
     * Appends the incoming requests, or a tick if a deadline is due, and remembers the clients that wait for the
     * results.
     */
    void propose(SimulatedLog log, UnaryOperator<LogEntry> wire, long now) {
        long millis = Math.max(0, readyMillis + now - readyAt + node.skewMillis());
        var calls = List.copyOf(inbox.subList(0, Math.min(BATCH_MAX, inbox.size())));
        boolean due = node.replica().nextDeadline().orElse(Long.MAX_VALUE) <= millis
                && !log.hasPending()
                && node.applied() == log.committed();
        if (calls.isEmpty() && !due) {
            return;
        }
        inbox.subList(0, calls.size()).clear();
        int index = log.append(wire.apply(
                new LogEntry(millis, calls.stream().map(Call::request).toList())));
        inFlight.put(index, calls);
    }

    /** Updates the session timers after an entry was applied, and returns the calls that waited for it. */
    List<Call> applied(int index, EntryOutcome entryOutcome) {
        for (var event : entryOutcome.events()) {
            if (event instanceof Ended ended) {
                leases.remove(ended.session());
                proposedExpiries.remove(ended.session());
            }
        }
        for (var outcome : entryOutcome.outcomes()) {
            if (outcome.result() instanceof Spared(var session)) {
                proposedExpiries.remove(session);
            }
        }
        var calls = inFlight.remove(index);
        return calls == null ? List.of() : calls;
    }

    /** Renews a session after one of its requests was applied. */
    long acted(SessionId session, long now) {
        return renew(session, now);
    }
}
