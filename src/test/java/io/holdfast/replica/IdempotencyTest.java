package io.holdfast.replica;

import static io.holdfast.replica.ReplicaFixture.ALICE;
import static io.holdfast.replica.ReplicaFixture.BOB;
import static io.holdfast.replica.ReplicaFixture.CAROL;
import static io.holdfast.replica.ReplicaFixture.WAIT;
import static io.holdfast.replica.ReplicaFixture.acquire;
import static io.holdfast.replica.ReplicaFixture.implicit;
import static io.holdfast.replica.ReplicaFixture.keyed;
import static io.holdfast.replica.ReplicaFixture.release;
import static io.holdfast.replica.ReplicaFixture.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Rejection.KeyReused;
import io.holdfast.core.Rejection.SessionGone;
import io.holdfast.core.Request;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.session.IdempotencyTable;
import io.holdfast.session.SessionCommand.EndSession;
import io.holdfast.testing.Snapshot;
import org.junit.jupiter.api.Test;

/** A retried request takes effect once, and always returns the same result. */
class IdempotencyTest {

    private static final long ONE_REQUEST = 7;
    private static final long ANOTHER_REQUEST = 8;

    private final ReplicaFixture fixture = new ReplicaFixture();

    @Test
    void retryReturnsTheSameResultAndChangesNothing() {
        fixture.open(ALICE);
        var first = fixture.apply(keyed("k", acquire(ALICE, 0)));
        var before = Snapshot.of(fixture.replica()).sections();

        var second = fixture.apply(keyed("k", acquire(ALICE, 0)));

        assertThat(second.outcomes()).containsExactly(again(first.outcomes().getFirst()));
        assertThat(second.events()).isEmpty();
        assertThat(Snapshot.of(fixture.replica()).sections()).isEqualTo(before);
    }

    @Test
    void aRetryWithinOneEntryIsRecognised() {
        fixture.open(ALICE);

        var entryOutcome = fixture.apply(keyed("k", acquire(ALICE, 0)), keyed("k", acquire(ALICE, 0)));

        assertThat(entryOutcome.outcomes()).extracting(RequestOutcome::replayed).containsExactly(false, true);
        assertThat(((Granted) entryOutcome.outcomes().getLast().result()).holdCount())
                .isOne();
    }

    @Test
    void aRepeatedReleaseDoesNotReleaseTheNextHold() {
        fixture.open(ALICE);
        var token = fixture.granted(ALICE).token();
        var first = fixture.apply(keyed("k", release(ALICE, token))).outcomes().getFirst();
        fixture.granted(ALICE);

        var entryOutcome = fixture.apply(keyed("k", release(ALICE, token)));

        assertThat(entryOutcome.outcomes()).containsExactly(again(first));
        assertThat(fixture.holders()).containsExactly(ALICE);
    }

    @Test
    void rejectionsAreAlsoReplayed() {
        fixture.open(ALICE);
        fixture.open(BOB);
        var token = fixture.granted(ALICE).token();
        var held = fixture.apply(keyed("k", acquire(BOB, 0))).outcomes().getFirst();
        fixture.ask(release(ALICE, token));

        assertThat(fixture.apply(keyed("k", acquire(BOB, 0))).outcomes()).containsExactly(again(held));
    }

    @Test
    void keyReuseForADifferentRequestIsRejectedAndChangesNothing() {
        fixture.open(ALICE);
        fixture.apply(keyed("k", acquire(ALICE, 0)));
        var before = Snapshot.of(fixture.replica()).sections();

        var entryOutcome = fixture.apply(keyed("k", new EndSession(ALICE)));

        assertThat(entryOutcome.outcomes())
                .containsExactly(new RequestOutcome(
                        new KeyReused("k"), fixture.replica().last().sequence(), false));
        assertThat(entryOutcome.events()).isEmpty();
        assertThat(Snapshot.of(fixture.replica()).sections()).isEqualTo(before);
    }

    @Test
    void keyReuseDoesNotReplaceTheStoredResult() {
        fixture.open(ALICE);
        var first = fixture.apply(keyed("k", acquire(ALICE, 0))).outcomes().getFirst();
        fixture.apply(keyed("k", new EndSession(ALICE)));

        assertThat(fixture.apply(keyed("k", acquire(ALICE, 0))).outcomes()).containsExactly(again(first));
    }

    @Test
    void twoPrincipalsMayUseTheSameKey() {
        fixture.open(ALICE);
        var alices = new Request(new IdempotencyKey("alice", "k"), ONE_REQUEST, null, acquire(ALICE, 0));
        var bobs = new Request(new IdempotencyKey("bob", "k"), ANOTHER_REQUEST, null, new EndSession(ALICE));

        var entryOutcome = fixture.apply(alices, bobs);

        assertThat(entryOutcome.outcomes()).noneMatch(RequestOutcome::replayed);
        assertThat(fixture.holders()).isEmpty();
    }

    @Test
    void requestsWithoutAKeyAreAppliedEachTime() {
        fixture.open(ALICE);

        fixture.apply(request(acquire(ALICE, 0)), request(acquire(ALICE, 0)));

        assertThat(((Granted) fixture.ask(acquire(ALICE, 0))).holdCount()).isEqualTo(3);
        assertThat(fixture.replica().remembered()).isZero();
    }

    @Test
    void aRetryDoesNotOpenAnotherImplicitSession() {
        var first = fixture.apply(implicit("k", ONE_REQUEST, acquire(ALICE, 0)))
                .outcomes()
                .getFirst();

        var second = fixture.apply(implicit("k", ONE_REQUEST, acquire(BOB, 0)));

        assertThat(second.outcomes()).containsExactly(again(first));
        assertThat(fixture.replica().sessions().isAlive(BOB)).isFalse();
        assertThat(fixture.holders()).containsExactly(ALICE);
    }

    @Test
    void storedResultOutlivesItsSession() {
        fixture.open(ALICE);
        var granted = fixture.apply(keyed("k", acquire(ALICE, 0))).outcomes().getFirst();
        fixture.ask(new EndSession(ALICE));

        assertThat(fixture.apply(keyed("k", acquire(ALICE, 0))).outcomes()).containsExactly(again(granted));
        assertThat(fixture.holders()).isEmpty();
    }

    @Test
    void requestOfAnEndedSessionAlwaysGetsTheSameResult() {
        var first = fixture.apply(keyed("k", acquire(ALICE, 0))).outcomes().getFirst();
        fixture.open(ALICE);

        assertThat(first.result()).isEqualTo(new SessionGone(ALICE));
        assertThat(fixture.apply(keyed("k", acquire(ALICE, 0))).outcomes()).containsExactly(again(first));
    }

    @Test
    void storedResultSurvivesARestart() {
        fixture.open(ALICE);
        var first = fixture.apply(keyed("k", acquire(ALICE, 0))).outcomes().getFirst();

        fixture.restart();

        assertThat(fixture.apply(keyed("k", acquire(ALICE, 0))).outcomes()).containsExactly(again(first));
    }

    @Test
    void storedResultExpires() {
        fixture.open(ALICE);
        fixture.apply(keyed("k", acquire(ALICE, 0)));
        fixture.pass(IdempotencyTable.KEPT_MILLIS + 1);
        fixture.apply(keyed("later", acquire(ALICE, 0)));

        var entryOutcome = fixture.apply(keyed("k", acquire(ALICE, 0)));

        assertThat(entryOutcome.outcomes().getFirst().replayed()).isFalse();
        assertThat(((Granted) entryOutcome.outcomes().getFirst().result()).holdCount())
                .isEqualTo(3);
    }

    @Test
    void aRepeatedAcquireGetsTheSameTicket() {
        fixture.open(ALICE);
        fixture.open(CAROL);
        fixture.granted(ALICE);
        var first = fixture.apply(keyed("k", acquire(CAROL, WAIT))).outcomes().getFirst();

        assertThat(fixture.apply(keyed("k", acquire(CAROL, WAIT))).outcomes()).containsExactly(again(first));
    }

    /** A replay returns the result and the sequence number of the original request. */
    private static RequestOutcome again(RequestOutcome first) {
        return new RequestOutcome(first.result(), first.sequence(), true);
    }
}
