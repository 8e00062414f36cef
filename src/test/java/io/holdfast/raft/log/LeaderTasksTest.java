package io.holdfast.raft.log;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.core.Command;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Owner;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockResult;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.RequestOutcome;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.session.SessionResult;
import io.holdfast.testing.Replicas;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the leader's tasks one round at a time, with a manual clock and no background thread. */
class LeaderTasksTest {

    private static final SessionId ALICE = new SessionId(1, 1);
    private static final LockName PRINTER = new LockName("printer");
    private static final int TTL = 2_000;

    private final AppliedState state = new AppliedState(List.of(LOCKS), Replicas.codec(List.of(LOCKS)));
    private final HeldLog log = new HeldLog();
    private long nanos;
    private long index;
    private Runnable whileConfirming = () -> {};
    private final LeaderTasks leaderTasks =
            new LeaderTasks(state, new LeaderClock(() -> nanos), new LeaderTasks.Lead() {
                @Override
                public void confirm() {
                    whileConfirming.run();
                }

                @Override
                public ClusterException refusalReason() {
                    return new NoLeaderException("deposed");
                }
            });

    @BeforeEach
    void lead() {
        leaderTasks.attach(log);
        leaderTasks.begin();
        apply(keyed("open", new OpenSession(ALICE, "alice", TTL, Map.of())));
    }

    @AfterEach
    void close() {
        leaderTasks.close();
    }

    @Test
    void sleepingLeaderKnowsTheNextExpiryAndIsWokenOnceByNewEntries() {
        var wakeUps = new AtomicInteger();
        Runnable wakeUp = wakeUps::incrementAndGet;
        leaderTasks.onLeaderProgress(wakeUp);
        leaderTasks.onLeaderProgress(wakeUp);
        assertThat(leaderTasks.millisUntilDeadline()).isEqualTo(TTL);

        apply(keyed("other", new OpenSession(new SessionId(2, 2), "bob", 2 * TTL, Map.of())));
        apply(keyed("take", acquire()));

        assertThat(wakeUps).hasValue(1);
        assertThat(leaderTasks.millisUntilDeadline()).isEqualTo(TTL);
    }

    @Test
    void sleepingFollowerIsWokenWhenItBeginsToLead() {
        var wakeUps = new AtomicInteger();
        leaderTasks.end();
        leaderTasks.onLeaderProgress(wakeUps::incrementAndGet);

        apply(keyed("take", acquire()));
        assertThat(wakeUps).hasValue(0);

        leaderTasks.begin();
        assertThat(wakeUps).hasValue(1);
    }

    @Test
    void aRetriedRequestDoesNotRenewAnExpiringSession() {
        apply(keyed("take", acquire()));
        fallSilent();

        apply(keyed("take", acquire()));

        assertThat(leaderTasks.keepAlive(ALICE)).isEmpty();
        assertThat(applyExpiry()).isEqualTo(new SessionResult.Expired(ALICE));
    }

    @Test
    void aReusedIdempotencyKeyDoesNotRenewTheSession() {
        apply(keyed("take", acquire()));
        fallSilent();

        apply(new Request(new IdempotencyKey("", "take"), 77, null, acquire()));

        assertThat(leaderTasks.keepAlive(ALICE)).isEmpty();
        assertThat(applyExpiry()).isEqualTo(new SessionResult.Expired(ALICE));
    }

    @Test
    void aNewRequestRenewsAnExpiringSession() {
        fallSilent();

        apply(keyed("take", acquire()));

        assertThat(leaderTasks.keepAlive(ALICE)).hasValue(TTL);
        assertThat(applyExpiry()).isEqualTo(new SessionResult.Spared(ALICE));
        assertThat(leaderTasks.keepAlive(ALICE)).hasValue(TTL);
    }

    /** The entry is already applied when the leader checks for expiry, but the session timers are not yet updated. */
    @Test
    void aRequestThatIsBeingAppliedPreventsSessionExpiry() {
        var entry = new LogEntry(0, List.of(keyed("take", acquire())));
        var entryOutcome = state.apply(++index, entry);
        fallSilent();

        leaderTasks.applied(entry, entryOutcome);

        assertThat(leaderTasks.keepAlive(ALICE)).hasValue(TTL);
        assertThat(applyExpiry()).isEqualTo(new SessionResult.Spared(ALICE));
    }

    @Test
    void aKeepaliveDuringLossOfLeadershipDoesNotReportTheSessionAsEnded() {
        whileConfirming = leaderTasks::end;

        assertThatThrownBy(() -> leaderTasks.keepAlive(ALICE)).isInstanceOf(NoLeaderException.class);
    }

    @Test
    void aKeepaliveBeforeTheTimersRestartDoesNotReportTheSessionAsEnded() {
        leaderTasks.end();

        assertThatThrownBy(() -> leaderTasks.keepAlive(ALICE)).isInstanceOf(NoLeaderException.class);

        leaderTasks.begin();
        assertThat(leaderTasks.keepAlive(ALICE)).hasValue(TTL);
    }

    @Test
    void atMostOneClockEntryIsInFlight() {
        apply(keyed("lease", new Acquire(PRINTER, new Owner(ALICE, ""), LockMode.X, 0, 500)));
        pass(1_000);
        leaderTasks.tick();
        leaderTasks.tick();
        assertThat(log.ticks).hasSize(1);

        log.ticks.remove().complete(null);
        leaderTasks.tick();

        assertThat(log.ticks).hasSize(1);
    }

    /** Keepalives are rejected during the transfer, so that time must not count against a session. */
    @Test
    void noSessionExpiresDuringALeadershipTransferNorRightAfterItFailed() {
        pass(TTL / 2);
        long transferStartMillis = leaderTasks.beginTransfer();
        pass(2 * TTL);
        leaderTasks.tick();
        assertThat(log.expiries).isEmpty();

        leaderTasks.endTransfer(transferStartMillis);
        leaderTasks.tick();
        assertThat(log.expiries).isEmpty();
        assertThat(leaderTasks.remainingMillis(ALICE)).hasValue(TTL / 2);

        pass(TTL / 2);
        leaderTasks.tick();
        assertThat(log.expiries).hasSize(1);
    }

    @Test
    void extendedSessionKeepsItsRemainingTimeAndThenExpires() {
        pass(TTL / 2);
        for (int check = 0; check < 20; check++) {
            pass(250);
            leaderTasks.tick();
            leaderTasks.extendSessions(250);
        }
        assertThat(log.expiries).isEmpty();

        pass(TTL / 2);
        leaderTasks.tick();
        assertThat(log.expiries).hasSize(1);
    }

    @Test
    void newLeaderContinuesFromItsLastReadingWithoutTheOutage() {
        leaderTasks.end();
        state.timeRecorder().accept(50_000);
        pass(10_000);

        leaderTasks.begin();

        assertThat(leaderTasks.clockMillis()).isEqualTo(50_000);
    }

    @Test
    void reelectedLeaderKeepsItsIdleTime() {
        pass(1_500);
        leaderTasks.tick();
        leaderTasks.end();
        pass(10_000);
        leaderTasks.tick();

        leaderTasks.begin();

        assertThat(leaderTasks.clockMillis()).isEqualTo(1_500);
    }

    /** The leader in between had no reading, so its deadlines would pass 50 s early. */
    @Test
    void readingIsVoidOnceAnotherEntryIsApplied() {
        leaderTasks.end();
        state.timeRecorder().accept(50_000);
        var delayed = state.timeRecorder();
        apply(keyed("lease", new Acquire(PRINTER, new Owner(ALICE, ""), LockMode.X, 0, 500)));
        delayed.accept(51_000);

        leaderTasks.begin();

        assertThat(leaderTasks.clockMillis()).isZero();
    }

    @Test
    void idleTimeIsStoredEveryMinuteOnlyWhileAnythingAges() {
        pass(LeaderTasks.IDLE_MILLIS_MAX - 1_000);
        leaderTasks.tick();
        assertThat(log.ticks).isEmpty();
        pass(1_000);
        leaderTasks.tick();
        log.ticks.remove().complete(null);

        applyExpiry();
        state.apply(++index, new LogEntry(3_600_000, List.of()));
        leaderTasks.begin();
        pass(2 * LeaderTasks.IDLE_MILLIS_MAX);
        leaderTasks.tick();
        assertThat(log.ticks).isEmpty();
    }

    @Test
    void extendedLeasePostponesTheExpiryOfASessionWithoutATtl() {
        var bob = new ImplicitSession(new SessionId(2, 2), "bob", TTL, true);
        var acquire = new Acquire(PRINTER, new Owner(bob.session(), ""), LockMode.X, 0, 5_000);
        var granted =
                (LockResult.Granted) apply(new Request(null, 0, bob, acquire)).result();
        assertThat(leaderTasks.remainingMillis(bob.session())).hasValue(5_000);

        apply(Request.unkeyed(new LockCommand.Extend(PRINTER, bob.session(), null, granted.token(), 9_000)));
        assertThat(leaderTasks.remainingMillis(bob.session())).hasValue(9_000);

        leaderTasks.begin();
        assertThat(leaderTasks.remainingMillis(bob.session())).hasValue(9_000);
    }

    private void fallSilent() {
        pass(TTL);
        leaderTasks.tick();
        assertThat(log.expiries).hasSize(1);
    }

    private void pass(long millis) {
        for (long passed = 0;
                passed < millis;
                passed += PeriodicWork.GROUP_TIMERS.period().toMillis()) {
            nanos += PeriodicWork.GROUP_TIMERS.period().toMillis() * 1_000_000;
            var unused = leaderTasks.clockMillis();
        }
    }

    private Object applyExpiry() {
        var proposed = log.expiries.remove();
        var outcome = apply(proposed.request());
        proposed.outcome().complete(outcome);
        return outcome.result();
    }

    private RequestOutcome apply(Request request) {
        var entry = new LogEntry(0, List.of(request));
        var entryOutcome = state.apply(++index, entry);
        leaderTasks.applied(entry, entryOutcome);
        return entryOutcome.outcomes().getFirst();
    }

    private static Acquire acquire() {
        return new Acquire(PRINTER, new Owner(ALICE, ""), LockMode.X, 0, 0);
    }

    private static Request keyed(String key, Command command) {
        return new Request(new IdempotencyKey("", key), 1, null, command);
    }

    /** A log that accepts all proposals but never appends them. */
    private static final class HeldLog implements LeaderTasks.Log {

        private record Proposed(Request request, CompletableFuture<RequestOutcome> outcome) {}

        private final Queue<CompletableFuture<?>> ticks = new ArrayDeque<>();
        private final Queue<Proposed> expiries = new ArrayDeque<>();

        @Override
        public CompletableFuture<?> appendTimeEntry() {
            var tick = new CompletableFuture<Void>();
            ticks.add(tick);
            return tick;
        }

        @Override
        public CompletableFuture<RequestOutcome> submit(Request request) {
            var proposed = new Proposed(request, new CompletableFuture<>());
            expiries.add(proposed);
            return proposed.outcome();
        }
    }
}
