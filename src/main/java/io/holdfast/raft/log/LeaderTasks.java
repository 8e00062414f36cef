package io.holdfast.raft.log;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.SessionLeases;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.Replica;
import io.holdfast.replica.RequestOutcome;
import io.holdfast.session.SessionCommand.ExpireSession;
import io.holdfast.session.SessionEvent;
import io.holdfast.session.SessionLimits;
import io.holdfast.session.SessionResult;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The periodic tasks of a leader: advances cluster time when a deadline is due, and expires silent sessions. */
public final class LeaderTasks implements SessionLeases, AutoCloseable {

    private static final int EXPIRED_AT_ONCE_MAX = 256;

    /** The idle time that a restart of all nodes can lose, in a group that does not count outages. */
    static final long IDLE_MILLIS_MAX = 60_000;

    /** The group operations that the tasks use. */
    public interface Lead {

        /** Returns once it is confirmed that this node still leads, or throws a cluster exception. */
        void confirm();

        /** The exception to throw when this node cannot act as the leader. */
        ClusterException refusalReason();
    }

    /** Proposes entries. */
    interface Log {

        /** Appends an entry that only advances cluster time; the future completes once it is applied, or lost. */
        CompletableFuture<?> appendTimeEntry();

        CompletableFuture<RequestOutcome> submit(Request request);
    }

    private final LeaderClock clock;
    private final SessionTimers timers = new SessionTimers();
    private final AppliedState state;
    private final Lead lead;

    /**
     * Counts how often this node started and stopped leading, so that a method can tell whether leadership changed
     * while it ran; odd while this node leads.
     */
    private final AtomicLong turns = new AtomicLong();

    private final AtomicInteger handovers = new AtomicInteger();

    private final Set<Runnable> sleepers = ConcurrentHashMap.newKeySet();
    private CompletableFuture<?> ticking = CompletableFuture.completedFuture(null);
    private volatile boolean closed;
    private volatile @Nullable OutageClock outageClock;
    private volatile @Nullable Log log;

    public LeaderTasks(AppliedState state, LeaderClock clock, Lead lead) {
        this.state = state;
        this.clock = clock;
        this.lead = lead;
    }

    /**
     * Makes cluster time include leaderless periods: each term starts at the time of an {@link OutageClock} backed by
     * this file.
     */
    public void countOutages(Path file, InstantSource wallClock) {
        outageClock = new OutageClock(
                file,
                wallClock::millis,
                () -> System.nanoTime() / 1_000_000,
                state::knownMillis,
                state::reckonedMillis);
    }

    /** Null unless the group counts outages. */
    public @Nullable OutageClock outageClock() {
        return outageClock;
    }

    public void attach(Log through) {
        log = through;
    }

    public long clockMillis() {
        return clock.tick();
    }

    public boolean isLeading() {
        return leads(turns.get());
    }

    private static boolean leads(long turn) {
        return (turn & 1) == 1;
    }

    /** Called on the applying thread: the first entry of this node's term has been applied. */
    public synchronized void begin() {
        end();
        var outages = outageClock;
        clock.start(Math.max(state.last().millis(), outages == null ? state.knownMillis() : outages.millis()));
        timers.restart(state.onApplyThread().sessions().list("", null, SessionLimits.SESSIONS_MAX), clock.tick());
        turns.incrementAndGet();
        wakeSleepers();
    }

    /**
     * Runs the listener once, when this node next begins to lead or applies an entry as the leader. Either may set an
     * earlier deadline. The listener must not block, and is registered only once however often it is passed.
     */
    public void onLeaderProgress(Runnable listener) {
        sleepers.add(listener);
    }

    private void wakeSleepers() {
        for (var remaining = sleepers.iterator(); remaining.hasNext(); ) {
            var sleeper = remaining.next();
            remaining.remove();
            sleeper.run();
        }
    }

    public synchronized void end() {
        if (isLeading()) {
            turns.incrementAndGet();
        }
        timers.stop();
    }

    /** Called on the applying thread after each entry. A session's request also acts as a keepalive. */
    public void applied(LogEntry entry, EntryOutcome entryOutcome) {
        if (!isLeading()) {
            return;
        }
        wakeSleepers();
        long now = clock.tick();
        for (var event : entryOutcome.events()) {
            switch (event) {
                case SessionEvent.Opened opened -> opened(opened, now);
                case SessionEvent.Ended ended -> timers.ended(ended.session());
                default -> {}
            }
        }
        for (var request : entry.requests()) {
            var session = request.command().session();
            if (session != null) {
                note(session, now);
            }
        }
    }

    private void opened(SessionEvent.Opened opened, long now) {
        var view = state.onApplyThread().sessions().find(opened.session());
        if (view != null) {
            timers.opened(opened.session(), view.ttlMillis(), view.generation(), now);
        }
    }

    /** Called on the applying thread: updates the timer with the session's current generation. */
    private void note(SessionId session, long now) {
        var view = state.onApplyThread().sessions().find(session);
        if (view == null) {
            timers.ended(session);
        } else {
            timers.touched(session, view.ttlMillis(), view.generation(), now);
        }
    }

    /** Runs the due tasks, and never blocks. Called by one thread. */
    public void tick() {
        var outages = outageClock;
        if (outages != null && state.hasTime()) {
            outages.store(Thread::startVirtualThread);
        }
        var recorder = state.timeRecorder();
        boolean leads = isLeading();
        long now = clock.tick();
        var through = log;
        if (through != null && leads && !closed) {
            if (outages == null) {
                recorder.accept(now);
            }
            tick(through, now);
            if (!isHandingOver()) {
                expire(through, now);
            }
        }
    }

    /** The time until {@link #tick} has work to do; zero if that is unknown. */
    public long millisUntilDeadline() {
        var deadline = state.peek(Replica::nextDeadline);
        return deadline == null ? 0 : Math.min(deadline.orElse(Long.MAX_VALUE), timers.nextDueMillis()) - clock.tick();
    }

    /**
     * Called before a leadership transfer: until {@link #endTransfer} the group accepts no proposals, and no session expires.
     * Returns the current time.
     */
    public long beginTransfer() {
        handovers.incrementAndGet();
        return clock.tick();
    }

    /**
     * Called after a leadership transfer. If it failed, sessions could not send keepalives meanwhile, so that time
     * does not count. Their timers are not reset, or repeated failed transfers would keep a dead session alive.
     */
    public void endTransfer(long transferStartMillis) {
        if (isLeading()) {
            timers.prolong(transferStartMillis, clock.tick());
        }
        handovers.decrementAndGet();
    }

    /** Extends all sessions, at most to a full TTL, because their keepalives could not arrive for this long. */
    public void extendSessions(long millis) {
        if (millis > 0 && isLeading()) {
            long now = clock.tick();
            timers.prolong(now - millis, now);
        }
    }

    public boolean isHandingOver() {
        return handovers.get() > 0;
    }

    private void tick(Log through, long now) {
        if (!ticking.isDone()) {
            return;
        }
        // Null while an entry is being applied, which advances the time itself; the next check is soon.
        var deadline = state.peek(this::nextEntryMillis);
        if (deadline != null && deadline <= now) {
            ticking = through.appendTimeEntry();
        }
    }

    /** When an entry must advance the time: at the next deadline, or to store the idle time while anything ages. */
    private long nextEntryMillis(Replica replica) {
        var deadline = replica.nextDeadline();
        boolean ages = deadline.isPresent() || replica.sessions().count() > 0;
        long due = deadline.orElse(Long.MAX_VALUE);
        return ages && outageClock == null ? Math.min(due, replica.last().millis() + IDLE_MILLIS_MAX) : due;
    }

    private void expire(Log through, long now) {
        for (var expired : timers.takeExpired(now, EXPIRED_AT_ONCE_MAX)) {
            var session = expired.session();
            var expiry = Request.unkeyed(new ExpireSession(session, expired.generation()));
            var unused = through.submit(expiry).whenComplete((outcome, failure) -> {
                if (failure != null) {
                    timers.proposeAgain(session);
                } else if (outcome.result() instanceof SessionResult.Spared) {
                    note(session, clock.tick());
                }
            });
        }
    }

    @Override
    public OptionalLong keepAlive(SessionId session) {
        lead.confirm();
        long turn = turns.get();
        if (!leads(turn)) {
            throw lead.refusalReason();
        }
        var renewed = timers.renew(session, clock.tick());
        if (turns.get() != turn) {
            // The timers were cleared, or are being filled: a session's absence from them does not mean that it has
            // ended.
            throw lead.refusalReason();
        }
        return renewed;
    }

    @Override
    public OptionalLong remainingMillis(SessionId session) {
        return isLeading() ? timers.remaining(session, clock.tick()) : OptionalLong.empty();
    }

    @Override
    public void close() {
        closed = true;
    }
}
