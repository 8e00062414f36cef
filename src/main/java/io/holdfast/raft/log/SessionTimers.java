package io.holdfast.raft.log;

import io.holdfast.core.SessionId;
import io.holdfast.session.SessionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The leases of the sessions, on the leader only. A change of leader restarts all timers, which can only extend a
 * lease. Times are cluster milliseconds.
 *
 * <p>INV-1: a session whose expiry was proposed is renewed only if that expiry is void, that is, if the state machine
 * has advanced the session's generation past the one that was proposed.
 */
final class SessionTimers {

    /** A session to expire, and its last known generation when its lease ran out. */
    record Expired(SessionId session, long generation) {}

    private static final class Timer {
        private long ttlMillis;
        private long generation;
        private long untilMillis;
        /**
         * The leader has proposed the session's expiry. Keepalives are refused unless the state machine rejects that
         * expiry.
         */
        private boolean expiring;

        private boolean proposed;

        private Timer(long ttlMillis, long generation, long nowMillis) {
            this.ttlMillis = ttlMillis;
            this.generation = generation;
            this.untilMillis = nowMillis + ttlMillis;
        }
    }

    private final Map<SessionId, Timer> timers = new ConcurrentHashMap<>();

    /** A lower bound on the next session expiry, which avoids scanning the timers. Lowered after a timer changes. */
    private final AtomicLong dueMillis = new AtomicLong(Long.MAX_VALUE);

    /** Gives each session a full lease, because this node has just become leader. */
    void restart(List<SessionView> sessions, long nowMillis) {
        timers.clear();
        sessions.forEach(session -> put(session, nowMillis));
    }

    /**
     * Extends all leases by the period in which no keepalive could arrive; except those of sessions that are expiring.
     */
    void prolong(long sinceMillis, long nowMillis) {
        for (var timer : timers.values()) {
            synchronized (timer) {
                if (!timer.expiring) {
                    long later = timer.untilMillis + nowMillis - sinceMillis;
                    timer.untilMillis = Math.min(later, nowMillis + timer.ttlMillis);
                }
            }
        }
    }

    void stop() {
        timers.clear();
    }

    private void put(SessionView session, long nowMillis) {
        opened(session.session(), session.ttlMillis(), session.generation(), nowMillis);
    }

    void opened(SessionId session, long ttlMillis, long generation, long nowMillis) {
        timers.put(session, new Timer(ttlMillis, generation, nowMillis));
        dueAt(nowMillis + ttlMillis);
    }

    /** No session expires before this time. */
    long nextDueMillis() {
        return dueMillis.get();
    }

    private void dueAt(long millis) {
        dueMillis.accumulateAndGet(millis, Math::min);
    }

    void ended(SessionId session) {
        timers.remove(session);
    }

    /**
     * Updates the session's TTL and generation from the state machine after one of its requests. The request renews the lease
     * only if the generation has advanced, which is not the case for retries or for requests rejected before they
     * reach their state machine.
     */
    void touched(SessionId session, long ttlMillis, long generation, long nowMillis) {
        var timer = timers.get(session);
        if (timer != null) {
            synchronized (timer) {
                if (timer.generation != generation) {
                    timer.ttlMillis = ttlMillis;
                    timer.generation = generation;
                    timer.untilMillis = nowMillis + timer.ttlMillis;
                    timer.expiring = false;
                    timer.proposed = false;
                    dueAt(timer.untilMillis);
                }
            }
        }
    }

    /** Renews the lease and returns its length; empty if there is no such session or it is expiring. */
    OptionalLong renew(SessionId session, long nowMillis) {
        var timer = timers.get(session);
        if (timer == null) {
            return OptionalLong.empty();
        }
        synchronized (timer) {
            if (timer.expiring) {
                return OptionalLong.empty();
            }
            timer.untilMillis = nowMillis + timer.ttlMillis;
            return OptionalLong.of(timer.ttlMillis);
        }
    }

    OptionalLong remaining(SessionId session, long nowMillis) {
        var timer = timers.get(session);
        if (timer == null) {
            return OptionalLong.empty();
        }
        synchronized (timer) {
            return OptionalLong.of(Math.max(0, timer.untilMillis - nowMillis));
        }
    }

    /** Returns the sessions to expire now, at most {@code limit}; from here on their keepalives are refused. */
    List<Expired> takeExpired(long nowMillis, int limit) {
        if (nowMillis < dueMillis.get()) {
            return List.of();
        }
        dueMillis.set(Long.MAX_VALUE);
        long next = Long.MAX_VALUE;
        var expired = new ArrayList<Expired>();
        for (var entry : timers.entrySet()) {
            var timer = entry.getValue();
            synchronized (timer) {
                if (timer.proposed) {
                    continue;
                }
                if (timer.untilMillis <= nowMillis && expired.size() < limit) {
                    timer.expiring = true;
                    timer.proposed = true;
                    expired.add(new Expired(entry.getKey(), timer.generation));
                } else {
                    next = Math.min(next, timer.untilMillis);
                }
            }
        }
        dueAt(next);
        return expired;
    }

    /**
     * Called when the proposed expiry failed, or may have failed: it is proposed again, and until then keepalives are
     * still refused.
     */
    void proposeAgain(SessionId session) {
        var timer = timers.get(session);
        if (timer != null) {
            synchronized (timer) {
                timer.proposed = false;
                dueAt(timer.untilMillis);
            }
        }
    }
}
