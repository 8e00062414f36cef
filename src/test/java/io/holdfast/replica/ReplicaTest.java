package io.holdfast.replica;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.replica.ReplicaFixture.ALICE;
import static io.holdfast.replica.ReplicaFixture.BOB;
import static io.holdfast.replica.ReplicaFixture.CAROL;
import static io.holdfast.replica.ReplicaFixture.PRINTER;
import static io.holdfast.replica.ReplicaFixture.WAIT;
import static io.holdfast.replica.ReplicaFixture.acquire;
import static io.holdfast.replica.ReplicaFixture.acquireLeased;
import static io.holdfast.replica.ReplicaFixture.opening;
import static io.holdfast.replica.ReplicaFixture.release;
import static io.holdfast.replica.ReplicaFixture.request;
import static io.holdfast.session.SessionPrimitive.SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.core.Command;
import io.holdfast.core.FencingToken;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Rejection;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.lock.LockEvent;
import io.holdfast.lock.LockEvent.GrantedToWaiter;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.LockUnavailable;
import io.holdfast.lock.LockResult.Waiting;
import io.holdfast.session.SessionCommand.AdvanceSequence;
import io.holdfast.session.SessionCommand.EndSession;
import io.holdfast.session.SessionCommand.ExpireSession;
import io.holdfast.session.SessionEvent;
import io.holdfast.session.SessionEvent.Cause;
import io.holdfast.session.SessionLimits;
import io.holdfast.session.SessionResult;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.Rows;
import io.holdfast.testing.Snapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how entries are applied: order, time, sessions and snapshots. {@link IdempotencyTest} covers retries. */
class ReplicaTest {

    private record Unheard() implements Command {}

    private final ReplicaFixture fixture = new ReplicaFixture();

    @Test
    void everyRequestConsumesOneSequenceNumber() {
        fixture.apply(request(opening(ALICE)), request(opening(BOB)));

        assertThat(fixture.replica().last().sequence()).isEqualTo(2);
    }

    @Test
    void outcomesAreInRequestOrder() {
        var entryOutcome = fixture.apply(request(opening(ALICE)), request(acquire(ALICE, 0)), request(acquire(BOB, 0)));

        assertThat(entryOutcome.outcomes())
                .extracting(outcome -> (Object) outcome.result().getClass())
                .containsExactly(SessionResult.Opened.class, Granted.class, Rejection.SessionGone.class);
    }

    @Test
    void aTokenIsTheSequenceOfItsRequestWithinTheBatch() {
        var entryOutcome = fixture.apply(request(opening(ALICE)), request(opening(BOB)), request(acquire(BOB, 0)));

        assertThat(((Granted) entryOutcome.outcomes().getLast().result()).token())
                .isEqualTo(new FencingToken(3));
    }

    @Test
    void anAdvancedSequenceContinuesFromItsNewValue() {
        fixture.apply(request(opening(ALICE)));

        assertThat(fixture.ask(new AdvanceSequence(1L << 40))).isEqualTo(new SessionResult.Advanced(1L << 40));
        assertThat(((Granted) fixture.ask(acquire(ALICE, 0))).token()).isEqualTo(new FencingToken((1L << 40) + 1));
    }

    @Test
    void aSequenceNeverDecreases() {
        fixture.apply(request(opening(ALICE)), request(opening(BOB)));

        assertThat(fixture.ask(new AdvanceSequence(1))).isEqualTo(new SessionResult.Advanced(3));
        assertThatIllegalArgumentException().isThrownBy(() -> new AdvanceSequence(SessionLimits.SEQUENCE_MAX + 1));
    }

    @Test
    void anEntryWithoutRequestsAdvancesTheTime() {
        fixture.applyAt(100);

        assertThat(fixture.replica().last()).isEqualTo(new Stamp(0, 100));
    }

    @Test
    void timeNeverRunsBackwards() {
        fixture.applyAt(100);
        fixture.applyAt(50, request(opening(ALICE)));

        assertThat(fixture.replica().last()).isEqualTo(new Stamp(1, 100));
        assertThat(fixture.replica().sessions().find(ALICE).openedMillis()).isEqualTo(100);
    }

    @Test
    void earlierTimestampExpiresNothing() {
        fixture.open(ALICE);
        fixture.applyAt(100, request(acquireLeased(ALICE, 50)));

        fixture.applyAt(10);

        assertThat(fixture.holders()).containsExactly(ALICE);
        assertThat(fixture.replica().nextDeadline()).hasValue(150);
    }

    @Test
    void deadlinesAreProcessedBeforeTheRequestsOfAnEntry() {
        fixture.open(ALICE);
        fixture.open(BOB);
        fixture.ask(acquireLeased(ALICE, 50));
        fixture.pass(50);

        assertThat(fixture.ask(acquire(BOB, 0))).isInstanceOf(Granted.class);
    }

    @Test
    void deadlinesConsumeASequenceNumberOnlyWhenDue() {
        fixture.open(ALICE);
        fixture.ask(acquireLeased(ALICE, 50));
        fixture.applyAt(49);
        assertThat(fixture.replica().last().sequence()).isEqualTo(2);

        var entryOutcome = fixture.applyAt(50);

        assertThat(fixture.replica().last().sequence()).isEqualTo(3);
        assertThat(entryOutcome.events()).hasExactlyElementsOfTypes(LockEvent.Lost.class);
        assertThat(fixture.replica().nextDeadline()).isEmpty();
    }

    @Test
    void aCommandOfAnEndedSessionIsRejected() {
        assertThat(fixture.ask(acquire(ALICE, 0))).isEqualTo(new Rejection.SessionGone(ALICE));
        assertThat(fixture.ask(new EndSession(ALICE))).isEqualTo(new Rejection.SessionGone(ALICE));
        assertThat(fixture.holders()).isEmpty();
    }

    @Test
    void theEndOfASessionReleasesItsLocksInTheSameStep() {
        fixture.open(ALICE);
        fixture.open(BOB);
        var token = fixture.granted(ALICE).token();
        fixture.ask(acquire(BOB, WAIT));

        var entryOutcome = fixture.apply(request(new EndSession(ALICE)));

        assertThat(entryOutcome.events())
                .hasExactlyElementsOfTypes(SessionEvent.Ended.class, LockEvent.Lost.class, GrantedToWaiter.class);
        assertThat(fixture.holders()).containsExactly(BOB);
        assertThat(fixture.ask(release(ALICE, token))).isEqualTo(new Rejection.SessionGone(ALICE));
    }

    @Test
    void anExpiredSessionReleasesEverythingItHolds() {
        fixture.open(ALICE);
        fixture.granted(ALICE);
        long generation = fixture.replica().sessions().find(ALICE).generation();

        assertThat(fixture.ask(new ExpireSession(ALICE, generation))).isEqualTo(new SessionResult.Expired(ALICE));
        assertThat(fixture.holders()).isEmpty();
    }

    @Test
    void aRequestBeforeTheExpiryKeepsTheSessionAlive() {
        fixture.open(ALICE);
        long generation = fixture.replica().sessions().find(ALICE).generation();

        var entryOutcome = fixture.apply(request(acquire(ALICE, 0)), request(new ExpireSession(ALICE, generation)));

        assertThat(entryOutcome.outcomes().getLast().result()).isEqualTo(new SessionResult.Spared(ALICE));
        assertThat(fixture.holders()).containsExactly(ALICE);
    }

    @Test
    void evenARejectedRequestKeepsTheSessionAlive() {
        fixture.open(ALICE);
        fixture.open(BOB);
        fixture.granted(BOB);
        long generation = fixture.replica().sessions().find(ALICE).generation();

        assertThat(fixture.ask(acquire(ALICE, 0))).isInstanceOf(LockUnavailable.class);
        assertThat(fixture.ask(new ExpireSession(ALICE, generation))).isEqualTo(new SessionResult.Spared(ALICE));
    }

    @Test
    void anExplicitSessionStaysWhenItHoldsNothing() {
        fixture.open(ALICE);
        var token = fixture.granted(ALICE).token();
        fixture.ask(release(ALICE, token));

        assertThat(fixture.replica().sessions().isAlive(ALICE)).isTrue();
    }

    @Test
    void aRestartFromASnapshotChangesNothing() {
        fixture.open(ALICE);
        fixture.apply(ReplicaFixture.implicit(acquire(BOB, 0)));
        fixture.apply(ReplicaFixture.keyed("k", acquire(ALICE, WAIT)));
        fixture.ask(new EndSession(BOB));
        var before = Snapshot.of(fixture.replica());

        fixture.restart();

        assertThat(Snapshot.of(fixture.replica())).isEqualTo(before);
        assertThat(fixture.replica().nextDeadline()).isEmpty();
        assertThat(fixture.replica().remembered()).isEqualTo(1);
        assertThat(fixture.granted(ALICE).token()).isEqualTo(new FencingToken(4));
    }

    @Test
    void waitersKeepTheirPlacesAfterARestart() {
        fixture.open(ALICE);
        fixture.open(CAROL);
        var token = fixture.granted(ALICE).token();
        var waiting = (Waiting) fixture.ask(acquire(CAROL, WAIT));

        fixture.restart();
        var entryOutcome = fixture.apply(request(release(ALICE, token)));

        assertThat(entryOutcome.events())
                .filteredOn(GrantedToWaiter.class::isInstance)
                .extracting(event -> ((GrantedToWaiter) event).ticket())
                .containsExactly(waiting.ticket());
    }

    @Test
    void anUnknownSectionIsNotSkipped() {
        var empty = new Rows().source();

        assertThatIllegalArgumentException().isThrownBy(() -> fixture.replica().load(99, 1, empty));
        assertThatIllegalArgumentException().isThrownBy(() -> fixture.replica().load(LOCKS.number(), 2, empty));
        assertThatIllegalArgumentException().isThrownBy(() -> fixture.replica().load(LOCKS.number(), 0, empty));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> fixture.replica().load(Replica.IDEMPOTENCY_SECTION, 2, empty));
    }

    @Test
    void sectionsAreWrittenInOrderOfTheirNumbers() {
        assertThat(Snapshot.of(fixture.replica()).sections().keySet())
                .containsExactly(SESSIONS.number(), LOCKS.number(), Replica.IDEMPOTENCY_SECTION);
    }

    @Test
    void anUnknownCommandStopsTheNode() {
        assertThatIllegalStateException().isThrownBy(() -> fixture.ask(new Unheard()));
    }

    @Test
    void primitiveNumbersMustBeUnique() {
        assertThatIllegalArgumentException().isThrownBy(() -> Replicas.of(List.of(LOCKS, LOCKS)));
        assertThatIllegalArgumentException().isThrownBy(() -> Replicas.of(List.of(SESSIONS)));
    }

    @Test
    void onlyPrimitivesOfTheGroupCanBeRead() {
        var sessionsOnly = Replicas.of(List.of());

        assertThat(sessionsOnly.machine(SESSIONS)).isSameAs(sessionsOnly.sessions());
        assertThatIllegalArgumentException().isThrownBy(() -> sessionsOnly.machine(LOCKS));
    }

    @Test
    void theOutcomeOfAnEntryIsImmutable() {
        var entryOutcome = fixture.apply(request(opening(ALICE)));

        assertThat(entryOutcome.outcomes()).isUnmodifiable();
        assertThat(entryOutcome.events()).isUnmodifiable();
    }

    @Test
    void implicitSessionEndsAsSoonAsItHoldsNothing() {
        var alice = (Granted) fixture.apply(ReplicaFixture.implicit(acquire(ALICE, 0)))
                .outcomes()
                .getFirst()
                .result();
        assertThat(fixture.replica().sessions().isImplicit(ALICE)).isTrue();

        var entryOutcome = fixture.apply(request(release(ALICE, alice.token())));

        assertThat(entryOutcome.events()).last().isEqualTo(new SessionEvent.Ended(ALICE, Cause.UNUSED));
        assertThat(fixture.replica().sessions().count()).isZero();
        assertThat(fixture.ask(release(ALICE, alice.token()))).isEqualTo(new Rejection.SessionGone(ALICE));
    }

    @Test
    void implicitSessionEndsWhenItsRequestIsRejected() {
        fixture.apply(ReplicaFixture.implicit(acquire(ALICE, 0)));

        var entryOutcome = fixture.apply(ReplicaFixture.implicit(acquire(BOB, 0)));

        assertThat(entryOutcome.outcomes().getFirst().result()).isEqualTo(new LockUnavailable(PRINTER, 1, 0, 0));
        assertThat(fixture.replica().sessions().isAlive(BOB)).isFalse();
        assertThat(entryOutcome.events()).last().isEqualTo(new SessionEvent.Ended(BOB, Cause.UNUSED));
    }

    @Test
    void anImplicitSessionLivesAsLongAsItWaits() {
        fixture.apply(ReplicaFixture.implicit(acquire(ALICE, 0)));
        fixture.apply(ReplicaFixture.implicit(acquire(BOB, WAIT)));
        assertThat(fixture.replica().sessions().isAlive(BOB)).isTrue();

        fixture.applyAt(WAIT);

        assertThat(fixture.replica().sessions().isAlive(BOB)).isFalse();
        assertThat(fixture.replica().sessions().isAlive(ALICE)).isTrue();
    }

    @Test
    void anImplicitSessionEndsWithItsLease() {
        fixture.apply(ReplicaFixture.implicit(acquireLeased(ALICE, 50)));
        fixture.apply(ReplicaFixture.implicit(acquire(BOB, WAIT)));

        fixture.applyAt(50);

        assertThat(fixture.replica().sessions().isAlive(ALICE)).isFalse();
        assertThat(fixture.holders()).containsExactly(BOB);
    }

    @Test
    void anUnusedImplicitSessionIsNotLeftBehind() {
        var implicitSession = new ImplicitSession(ALICE, "alice", ReplicaFixture.TTL);

        var entryOutcome = fixture.apply(new Request(null, 0, implicitSession, acquire(BOB, 0)));

        assertThat(entryOutcome.outcomes().getFirst().result()).isEqualTo(new Rejection.SessionGone(BOB));
        assertThat(fixture.replica().sessions().count()).isZero();
    }

    @Test
    void aRequestWhoseImplicitSessionIdIsTakenIsNotApplied() {
        fixture.open(ALICE);

        var entryOutcome = fixture.apply(ReplicaFixture.implicit(acquire(ALICE, 0)));

        assertThat(entryOutcome.outcomes().getFirst().result()).isEqualTo(new Rejection.SessionTaken(ALICE));
        assertThat(fixture.replica().machine(LOCKS).queries().inspect(PRINTER).isFree())
                .isTrue();
        assertThat(fixture.replica().sessions().isAlive(ALICE)).isTrue();
    }

    @Test
    void aRequestWhoseImplicitSessionExceedsTheLimitIsNotApplied() {
        for (int i = 0; i < SessionLimits.SESSIONS_MAX; i++) {
            fixture.apply(request(opening(new SessionId(1, i))));
        }

        var entryOutcome = fixture.apply(ReplicaFixture.implicit(acquire(ALICE, 0)));

        assertThat(entryOutcome.outcomes().getFirst().result()).isInstanceOf(Rejection.SessionsExhausted.class);
        assertThat(fixture.replica().machine(LOCKS).queries().inspect(PRINTER).isFree())
                .isTrue();
    }
}
