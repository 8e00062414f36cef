package io.holdfast.replica;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.replica.ReplicaStage.ALICE;
import static io.holdfast.replica.ReplicaStage.BOB;
import static io.holdfast.replica.ReplicaStage.CAROL;
import static io.holdfast.replica.ReplicaStage.PRINTER;
import static io.holdfast.replica.ReplicaStage.WAIT;
import static io.holdfast.replica.ReplicaStage.acquire;
import static io.holdfast.replica.ReplicaStage.acquireLeased;
import static io.holdfast.replica.ReplicaStage.opening;
import static io.holdfast.replica.ReplicaStage.release;
import static io.holdfast.replica.ReplicaStage.request;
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
import io.holdfast.lock.LockEvent.Handed;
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

/** How entries are applied: order, time, sessions, snapshots. Repetitions are in {@link IdempotencyTest}. */
class ReplicaTest {

    private record Unheard() implements Command {}

    private final ReplicaStage stage = new ReplicaStage();

    @Test
    void everyRequestTakesOneSequence() {
        stage.apply(request(opening(ALICE)), request(opening(BOB)));

        assertThat(stage.replica().last().sequence()).isEqualTo(2);
    }

    @Test
    void everyRequestHasAnOutcomeInItsPlace() {
        var entryOutcome = stage.apply(request(opening(ALICE)), request(acquire(ALICE, 0)), request(acquire(BOB, 0)));

        assertThat(entryOutcome.outcomes())
                .extracting(outcome -> (Object) outcome.result().getClass())
                .containsExactly(SessionResult.Opened.class, Granted.class, Rejection.SessionGone.class);
    }

    @Test
    void aTokenIsTheSequenceOfItsRequestWithinTheBatch() {
        var entryOutcome = stage.apply(request(opening(ALICE)), request(opening(BOB)), request(acquire(BOB, 0)));

        assertThat(((Granted) entryOutcome.outcomes().getLast().result()).token())
                .isEqualTo(new FencingToken(3));
    }

    @Test
    void anAdvancedSequenceContinuesFromItsNewValue() {
        stage.apply(request(opening(ALICE)));

        assertThat(stage.ask(new AdvanceSequence(1L << 40))).isEqualTo(new SessionResult.Advanced(1L << 40));
        assertThat(((Granted) stage.ask(acquire(ALICE, 0))).token()).isEqualTo(new FencingToken((1L << 40) + 1));
    }

    @Test
    void aSequenceNeverDecreases() {
        stage.apply(request(opening(ALICE)), request(opening(BOB)));

        assertThat(stage.ask(new AdvanceSequence(1))).isEqualTo(new SessionResult.Advanced(3));
        assertThatIllegalArgumentException().isThrownBy(() -> new AdvanceSequence(SessionLimits.SEQUENCE_MAX + 1));
    }

    @Test
    void anEntryWithoutRequestsAdvancesTheTime() {
        stage.applyAt(100);

        assertThat(stage.replica().last()).isEqualTo(new Stamp(0, 100));
    }

    @Test
    void timeNeverRunsBackwards() {
        stage.applyAt(100);
        stage.applyAt(50, request(opening(ALICE)));

        assertThat(stage.replica().last()).isEqualTo(new Stamp(1, 100));
        assertThat(stage.replica().sessions().find(ALICE).openedMillis()).isEqualTo(100);
    }

    @Test
    void anEarlierStampExpiresNothing() {
        stage.open(ALICE);
        stage.applyAt(100, request(acquireLeased(ALICE, 50)));

        stage.applyAt(10);

        assertThat(stage.holders()).containsExactly(ALICE);
        assertThat(stage.replica().nextDeadline()).hasValue(150);
    }

    @Test
    void deadlinesComeBeforeTheRequestsOfAnEntry() {
        stage.open(ALICE);
        stage.open(BOB);
        stage.ask(acquireLeased(ALICE, 50));
        stage.pass(50);

        assertThat(stage.ask(acquire(BOB, 0))).isInstanceOf(Granted.class);
    }

    @Test
    void deadlinesTakeOneSequenceWhenTheyAreDueAndNoneOtherwise() {
        stage.open(ALICE);
        stage.ask(acquireLeased(ALICE, 50));
        stage.applyAt(49);
        assertThat(stage.replica().last().sequence()).isEqualTo(2);

        var entryOutcome = stage.applyAt(50);

        assertThat(stage.replica().last().sequence()).isEqualTo(3);
        assertThat(entryOutcome.events()).hasExactlyElementsOfTypes(LockEvent.Lost.class);
        assertThat(stage.replica().nextDeadline()).isEmpty();
    }

    @Test
    void aCommandOfAnEndedSessionIsRejected() {
        assertThat(stage.ask(acquire(ALICE, 0))).isEqualTo(new Rejection.SessionGone(ALICE));
        assertThat(stage.ask(new EndSession(ALICE))).isEqualTo(new Rejection.SessionGone(ALICE));
        assertThat(stage.holders()).isEmpty();
    }

    @Test
    void theEndOfASessionReleasesItsLocksInTheSameStep() {
        stage.open(ALICE);
        stage.open(BOB);
        var token = stage.granted(ALICE).token();
        stage.ask(acquire(BOB, WAIT));

        var entryOutcome = stage.apply(request(new EndSession(ALICE)));

        assertThat(entryOutcome.events())
                .hasExactlyElementsOfTypes(SessionEvent.Ended.class, LockEvent.Lost.class, Handed.class);
        assertThat(stage.holders()).containsExactly(BOB);
        assertThat(stage.ask(release(ALICE, token))).isEqualTo(new Rejection.SessionGone(ALICE));
    }

    @Test
    void anExpiredSessionReleasesEverythingItHolds() {
        stage.open(ALICE);
        stage.granted(ALICE);
        long generation = stage.replica().sessions().find(ALICE).generation();

        assertThat(stage.ask(new ExpireSession(ALICE, generation))).isEqualTo(new SessionResult.Expired(ALICE));
        assertThat(stage.holders()).isEmpty();
    }

    @Test
    void aRequestBeforeTheExpiryKeepsTheSessionAlive() {
        stage.open(ALICE);
        long generation = stage.replica().sessions().find(ALICE).generation();

        var entryOutcome = stage.apply(request(acquire(ALICE, 0)), request(new ExpireSession(ALICE, generation)));

        assertThat(entryOutcome.outcomes().getLast().result()).isEqualTo(new SessionResult.Spared(ALICE));
        assertThat(stage.holders()).containsExactly(ALICE);
    }

    @Test
    void evenARejectedRequestKeepsTheSessionAlive() {
        stage.open(ALICE);
        stage.open(BOB);
        stage.granted(BOB);
        long generation = stage.replica().sessions().find(ALICE).generation();

        assertThat(stage.ask(acquire(ALICE, 0))).isInstanceOf(LockUnavailable.class);
        assertThat(stage.ask(new ExpireSession(ALICE, generation))).isEqualTo(new SessionResult.Spared(ALICE));
    }

    @Test
    void anExplicitSessionStaysWhenItHoldsNothing() {
        stage.open(ALICE);
        var token = stage.granted(ALICE).token();
        stage.ask(release(ALICE, token));

        assertThat(stage.replica().sessions().isAlive(ALICE)).isTrue();
    }

    @Test
    void aRestartFromASnapshotChangesNothing() {
        stage.open(ALICE);
        stage.apply(ReplicaStage.implicit(acquire(BOB, 0)));
        stage.apply(ReplicaStage.keyed("k", acquire(ALICE, WAIT)));
        stage.ask(new EndSession(BOB));
        var before = Snapshot.of(stage.replica());

        stage.restart();

        assertThat(Snapshot.of(stage.replica())).isEqualTo(before);
        assertThat(stage.replica().nextDeadline()).isEmpty();
        assertThat(stage.replica().remembered()).isEqualTo(1);
        assertThat(stage.granted(ALICE).token()).isEqualTo(new FencingToken(4));
    }

    @Test
    void waitersKeepTheirPlacesAfterARestart() {
        stage.open(ALICE);
        stage.open(CAROL);
        var token = stage.granted(ALICE).token();
        var waiting = (Waiting) stage.ask(acquire(CAROL, WAIT));

        stage.restart();
        var entryOutcome = stage.apply(request(release(ALICE, token)));

        assertThat(entryOutcome.events())
                .filteredOn(Handed.class::isInstance)
                .extracting(event -> ((Handed) event).ticket())
                .containsExactly(waiting.ticket());
    }

    @Test
    void anUnknownSectionIsNotSkipped() {
        var empty = new Rows().source();

        assertThatIllegalArgumentException().isThrownBy(() -> stage.replica().load(99, 1, empty));
        assertThatIllegalArgumentException().isThrownBy(() -> stage.replica().load(LOCKS.number(), 2, empty));
        assertThatIllegalArgumentException().isThrownBy(() -> stage.replica().load(LOCKS.number(), 0, empty));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> stage.replica().load(Replica.IDEMPOTENCY_SECTION, 2, empty));
    }

    @Test
    void sectionsAreWrittenInOrderOfTheirNumbers() {
        assertThat(Snapshot.of(stage.replica()).sections().keySet())
                .containsExactly(SESSIONS.number(), LOCKS.number(), Replica.IDEMPOTENCY_SECTION);
    }

    @Test
    void anUnknownCommandStopsTheNode() {
        assertThatIllegalStateException().isThrownBy(() -> stage.ask(new Unheard()));
    }

    @Test
    void primitivesHaveDifferentNumbers() {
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
        var entryOutcome = stage.apply(request(opening(ALICE)));

        assertThat(entryOutcome.outcomes()).isUnmodifiable();
        assertThat(entryOutcome.events()).isUnmodifiable();
    }

    @Test
    void anImplicitSessionEndsInTheStepAfterWhichItHoldsNothing() {
        var alice = (Granted) stage.apply(ReplicaStage.implicit(acquire(ALICE, 0)))
                .outcomes()
                .getFirst()
                .result();
        assertThat(stage.replica().sessions().isImplicit(ALICE)).isTrue();

        var entryOutcome = stage.apply(request(release(ALICE, alice.token())));

        assertThat(entryOutcome.events()).last().isEqualTo(new SessionEvent.Ended(ALICE, Cause.UNUSED));
        assertThat(stage.replica().sessions().count()).isZero();
        assertThat(stage.ask(release(ALICE, alice.token()))).isEqualTo(new Rejection.SessionGone(ALICE));
    }

    @Test
    void anImplicitSessionEndsWithARejection() {
        stage.apply(ReplicaStage.implicit(acquire(ALICE, 0)));

        var entryOutcome = stage.apply(ReplicaStage.implicit(acquire(BOB, 0)));

        assertThat(entryOutcome.outcomes().getFirst().result()).isEqualTo(new LockUnavailable(PRINTER, 1, 0, 0));
        assertThat(stage.replica().sessions().isAlive(BOB)).isFalse();
        assertThat(entryOutcome.events()).last().isEqualTo(new SessionEvent.Ended(BOB, Cause.UNUSED));
    }

    @Test
    void anImplicitSessionLivesAsLongAsItWaits() {
        stage.apply(ReplicaStage.implicit(acquire(ALICE, 0)));
        stage.apply(ReplicaStage.implicit(acquire(BOB, WAIT)));
        assertThat(stage.replica().sessions().isAlive(BOB)).isTrue();

        stage.applyAt(WAIT);

        assertThat(stage.replica().sessions().isAlive(BOB)).isFalse();
        assertThat(stage.replica().sessions().isAlive(ALICE)).isTrue();
    }

    @Test
    void anImplicitSessionEndsWithItsLease() {
        stage.apply(ReplicaStage.implicit(acquireLeased(ALICE, 50)));
        stage.apply(ReplicaStage.implicit(acquire(BOB, WAIT)));

        stage.applyAt(50);

        assertThat(stage.replica().sessions().isAlive(ALICE)).isFalse();
        assertThat(stage.holders()).containsExactly(BOB);
    }

    @Test
    void anUnusedImplicitSessionIsNotLeftBehind() {
        var implicitSession = new ImplicitSession(ALICE, "alice", ReplicaStage.TTL);

        var entryOutcome = stage.apply(new Request(null, 0, implicitSession, acquire(BOB, 0)));

        assertThat(entryOutcome.outcomes().getFirst().result()).isEqualTo(new Rejection.SessionGone(BOB));
        assertThat(stage.replica().sessions().count()).isZero();
    }

    @Test
    void aRequestWhoseImplicitSessionIdIsTakenIsNotApplied() {
        stage.open(ALICE);

        var entryOutcome = stage.apply(ReplicaStage.implicit(acquire(ALICE, 0)));

        assertThat(entryOutcome.outcomes().getFirst().result()).isEqualTo(new Rejection.SessionTaken(ALICE));
        assertThat(stage.replica().machine(LOCKS).queries().inspect(PRINTER).isFree())
                .isTrue();
        assertThat(stage.replica().sessions().isAlive(ALICE)).isTrue();
    }

    @Test
    void aRequestWhoseImplicitSessionExceedsTheLimitIsNotApplied() {
        for (int i = 0; i < SessionLimits.SESSIONS_MAX; i++) {
            stage.apply(request(opening(new SessionId(1, i))));
        }

        var entryOutcome = stage.apply(ReplicaStage.implicit(acquire(ALICE, 0)));

        assertThat(entryOutcome.outcomes().getFirst().result()).isInstanceOf(Rejection.SessionsExhausted.class);
        assertThat(stage.replica().machine(LOCKS).queries().inspect(PRINTER).isFree())
                .isTrue();
    }
}
