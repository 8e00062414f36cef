package io.holdfast.lock;

import static io.holdfast.lock.LockFixture.ALICE;
import static io.holdfast.lock.LockFixture.ALICES_CAT;
import static io.holdfast.lock.LockFixture.BOB;
import static io.holdfast.lock.LockFixture.PRINTER;
import static io.holdfast.lock.LockFixture.SCANNER;
import static io.holdfast.lock.LockFixture.owner;
import static io.holdfast.lock.LockLimits.ENDED_TICKETS_MAX;
import static io.holdfast.lock.LockLimits.HOLD_COUNT_MAX;
import static io.holdfast.lock.LockLimits.LEASE_MILLIS_MAX;
import static io.holdfast.lock.LockLimits.SESSION_LOCKS_MAX;
import static io.holdfast.lock.LockLimits.WAITERS_MAX;
import static io.holdfast.lock.LockLimits.WAIT_MILLIS_MAX;
import static io.holdfast.lock.LockMode.X;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.core.FencingToken;
import io.holdfast.core.NameSyntax;
import io.holdfast.core.Owner;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Extend;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.Reason;
import io.holdfast.lock.LockResult.Refused;
import io.holdfast.lock.LockResult.Waiting;
import io.holdfast.testing.Concurrent;
import org.junit.jupiter.api.Test;

/**
 * Checks every limit at its boundary, except the total number of locks: a million locks would fill most of the heap.
 */
@Concurrent
class LockLimitsTest {

    private static final FencingToken TOKEN = new FencingToken(1);
    private static final String LONGEST_OWNER = "o".repeat(Owner.NAME_LENGTH_MAX);

    private final LockFixture fixture = new LockFixture();

    @Test
    void reentriesPerOwnerAreLimited() {
        for (int i = 1; i < HOLD_COUNT_MAX; i++) {
            fixture.acquire(ALICE, PRINTER, X);
        }

        assertThat(((Granted) fixture.acquire(ALICE, PRINTER, X)).holdCount()).isEqualTo(HOLD_COUNT_MAX);
        assertThat(fixture.acquire(ALICE, PRINTER, X)).isEqualTo(new Refused(Reason.HOLD_COUNT_MAX));
    }

    @Test
    void waitersPerLockAreLimited() {
        fixture.acquire(ALICE, PRINTER, X);
        for (int i = 1; i < WAITERS_MAX; i++) {
            fixture.queued(owner(10 + i, ""), PRINTER, X);
        }

        assertThat(fixture.acquire(BOB, PRINTER, X)).isInstanceOf(Waiting.class);
        assertThat(fixture.acquire(owner(9, "late"), PRINTER, X)).isEqualTo(new Refused(Reason.WAITERS_MAX));
        assertThat(fixture.machine().uses(owner(9, "late").session())).isFalse();
    }

    @Test
    void holdsAndWaitsPerSessionAreLimited() {
        fixture.acquire(BOB, SCANNER, X);
        fixture.queued(ALICE, SCANNER, X);
        for (int i = 2; i < SESSION_LOCKS_MAX; i++) {
            fixture.acquire(ALICES_CAT, new LockName("lock-" + i), X);
        }

        var last = fixture.acquire(ALICES_CAT, PRINTER, X);

        assertThat(last).isInstanceOf(Granted.class);
        assertThat(fixture.acquire(ALICES_CAT, new LockName("surplus"), X))
                .isEqualTo(new Refused(Reason.SESSION_LOCKS_MAX));
        assertThat(fixture.acquire(ALICES_CAT, PRINTER, X)).isInstanceOf(Granted.class);
        assertThat(fixture.acquire(BOB, new LockName("surplus"), X)).isInstanceOf(Granted.class);
    }

    @Test
    void releasedLockNoLongerCountsTowardsTheLimit() {
        for (int i = 1; i < SESSION_LOCKS_MAX; i++) {
            fixture.acquire(ALICE, new LockName("lock-" + i), X);
        }
        var token = fixture.granted(ALICE, PRINTER, X);
        assertThat(fixture.acquire(ALICE, SCANNER, X)).isInstanceOf(Refused.class);

        fixture.release(ALICE, PRINTER, token);

        assertThat(fixture.acquire(ALICE, SCANNER, X)).isInstanceOf(Granted.class);
    }

    @Test
    void onlyTheNewestEndedTicketsAreKept() {
        fixture.acquire(ALICE, PRINTER, X);
        var first = fixture.queued(BOB, PRINTER, X);
        fixture.cancel(BOB, first);
        for (int i = 1; i < ENDED_TICKETS_MAX; i++) {
            fixture.cancel(BOB, fixture.queued(BOB, PRINTER, X));
        }
        assertThat(fixture.queries().ticket(first)).isNotNull();

        var last = fixture.queued(BOB, PRINTER, X);
        fixture.cancel(BOB, last);

        assertThat(fixture.queries().ticket(first)).isNull();
        assertThat(fixture.queries().ticket(last)).isNotNull();
        assertThat(fixture.cancel(BOB, first).result()).isEqualTo(new Refused(Reason.UNKNOWN_TICKET));
    }

    @Test
    void theDurationOfAWaitIsLimited() {
        assertThatCode(() -> new Acquire(PRINTER, ALICE, X, WAIT_MILLIS_MAX, 0)).doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> new Acquire(PRINTER, ALICE, X, WAIT_MILLIS_MAX + 1, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> new Acquire(PRINTER, ALICE, X, -1, 0));
    }

    @Test
    void theDurationOfALeaseIsLimited() {
        assertThatCode(() -> new Acquire(PRINTER, ALICE, X, 0, LEASE_MILLIS_MAX))
                .doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> new Acquire(PRINTER, ALICE, X, 0, LEASE_MILLIS_MAX + 1));
        assertThatIllegalArgumentException().isThrownBy(() -> new Acquire(PRINTER, ALICE, X, 0, -1));
        assertThatCode(() -> extend(LEASE_MILLIS_MAX)).doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> extend(LEASE_MILLIS_MAX + 1));
    }

    @Test
    void anExtensionOfZeroIsRejected() {
        assertThatCode(() -> extend(1)).doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> extend(0));
    }

    private static Extend extend(long leaseMillis) {
        return new Extend(PRINTER, ALICE.session(), null, TOKEN, leaseMillis);
    }

    @Test
    void theCountOfAReleaseIsBetweenOneAndTheMaximum() {
        assertThatCode(() -> release(1)).doesNotThrowAnyException();
        assertThatCode(() -> release(HOLD_COUNT_MAX)).doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> release(0));
        assertThatIllegalArgumentException().isThrownBy(() -> release(HOLD_COUNT_MAX + 1));
    }

    private static Release release(int count) {
        return new Release(PRINTER, ALICE.session(), null, TOKEN, count);
    }

    @Test
    void theLengthOfAnOwnersNameIsLimited() {
        assertThatCode(() -> new Owner(ALICE.session(), LONGEST_OWNER)).doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> new Owner(ALICE.session(), LONGEST_OWNER + "o"));
    }

    /** If such a command reached the log, the exception in the state machine would stop every node. */
    @Test
    void commandRejectsAnOverlongOwnerName() {
        var session = ALICE.session();

        assertThatCode(() -> new Release(PRINTER, session, LONGEST_OWNER, TOKEN, 1))
                .doesNotThrowAnyException();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Release(PRINTER, session, LONGEST_OWNER + "o", TOKEN, 1));
        assertThatCode(() -> new Extend(PRINTER, session, LONGEST_OWNER, TOKEN, 1))
                .doesNotThrowAnyException();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Extend(PRINTER, session, LONGEST_OWNER + "o", TOKEN, 1));
    }

    @Test
    void lockNameMustFollowNameSyntax() {
        assertThatCode(() -> new LockName("p".repeat(NameSyntax.BYTES_MAX))).doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> new LockName("p".repeat(NameSyntax.BYTES_MAX + 1)));
        assertThatIllegalArgumentException().isThrownBy(() -> new LockName(""));
        assertThatIllegalArgumentException().isThrownBy(() -> new LockName("a\nb"));
    }
}
