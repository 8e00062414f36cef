package io.holdfast.lock;

import static io.holdfast.lock.LockFixture.ALICE;
import static io.holdfast.lock.LockFixture.ALICES_CAT;
import static io.holdfast.lock.LockFixture.BOB;
import static io.holdfast.lock.LockFixture.CAROL;
import static io.holdfast.lock.LockFixture.PRINTER;
import static io.holdfast.lock.LockFixture.SCANNER;
import static io.holdfast.lock.LockMode.S;
import static io.holdfast.lock.LockMode.X;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Extend;
import io.holdfast.lock.LockCommand.ExtendMinHold;
import io.holdfast.lock.LockEvent.Cause;
import io.holdfast.lock.LockEvent.GrantedToWaiter;
import io.holdfast.lock.LockEvent.Lost;
import io.holdfast.lock.LockEvent.WaitEnded;
import io.holdfast.lock.LockResult.Extended;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.Reason;
import io.holdfast.lock.LockResult.Refused;
import org.junit.jupiter.api.Test;

/** Tests lock leases and other time-dependent behaviour. */
class LockLeaseTest {

    private static final long LEASE = 10_000;

    private final LockFixture fixture = new LockFixture();

    @Test
    void leaseExpiresExactlyAtItsDeadline() {
        var token = leased(ALICE);

        assertThat(fixture.pass(LEASE - 1)).isEmpty();
        assertThat(fixture.pass(1)).containsExactly(new Lost(PRINTER, ALICE, token, Cause.LEASE_ENDED));
        assertThat(fixture.machine().lockCount()).isZero();
    }

    @Test
    void leaseExpiryPassesTheLockToTheNextWaiter() {
        var token = leased(ALICE);
        var ticket = fixture.queued(BOB, PRINTER, X);

        assertThat(fixture.pass(LEASE))
                .containsExactly(
                        new Lost(PRINTER, ALICE, token, Cause.LEASE_ENDED),
                        new GrantedToWaiter(ticket, PRINTER, BOB, new FencingToken(fixture.sequence())));
    }

    @Test
    void ownerWithAnExpiredLeaseGetsLockLost() {
        var token = leased(ALICE);
        fixture.pass(LEASE);

        assertThat(fixture.release(ALICE, PRINTER, token).result()).isEqualTo(new Refused(Reason.LOST));
        assertThat(fixture.extend(ALICE, PRINTER, token, LEASE)).isEqualTo(new Refused(Reason.LOST));
    }

    @Test
    void aWaitersLeaseCountsFromItsGrant() {
        var alice = fixture.granted(ALICE, PRINTER, X);
        fixture.acquireLeased(BOB, PRINTER, LEASE);
        fixture.pass(LEASE * 2);
        fixture.release(ALICE, PRINTER, alice);

        assertThat(fixture.pass(LEASE - 1)).isEmpty();
        assertThat(fixture.pass(1)).hasSize(1);
    }

    @Test
    void extensionIsRelativeToTheCurrentTime() {
        var token = leased(ALICE);
        fixture.pass(LEASE - 1);

        assertThat(fixture.extend(ALICE, PRINTER, token, LEASE)).isEqualTo(new Extended(LEASE));
        assertThat(fixture.pass(LEASE - 1)).isEmpty();
        assertThat(fixture.pass(1)).hasSize(1);
    }

    @Test
    void extensionNeverShortensTheLease() {
        var token = leased(ALICE);

        assertThat(fixture.extend(ALICE, PRINTER, token, 1)).isEqualTo(new Extended(LEASE));
        assertThat(fixture.pass(LEASE - 1)).isEmpty();
    }

    @Test
    void extendingAHoldWithoutALeaseAddsOne() {
        var token = fixture.granted(ALICE, PRINTER, X);

        assertThat(fixture.extend(ALICE, PRINTER, token, LEASE)).isEqualTo(new Extended(LEASE));
        assertThat(fixture.pass(LEASE)).hasSize(1);
    }

    @Test
    void extendedMinimumHoldBlocksOtherOwnersAfterRelease() {
        var token = fixture.granted(ALICE, PRINTER, X);
        var extend = new Extend(PRINTER, ALICE.session(), null, token, 2 * LEASE);
        fixture.pass(5);

        fixture.ask(new ExtendMinHold(extend, LEASE));
        fixture.ask(new ExtendMinHold(extend, 1));
        fixture.release(ALICE, PRINTER, token);

        assertThat(fixture.queries().inspect(PRINTER).delayedUntilMillis()).isEqualTo(5 + LEASE);
    }

    @Test
    void onlyTheHolderCanExtendTheLease() {
        var token = leased(ALICE);

        assertThat(fixture.extend(BOB, PRINTER, token, LEASE)).isEqualTo(new Refused(Reason.NOT_OWNER));
        assertThat(fixture.extend(ALICES_CAT, PRINTER, token, LEASE)).isEqualTo(new Refused(Reason.NOT_OWNER));
        assertThat(fixture.extend(ALICE, PRINTER, new FencingToken(token.value() + 1), LEASE))
                .isEqualTo(new Refused(Reason.LOST));
    }

    @Test
    void reentryCanExtendTheLeaseAndReturnsTheRemainingTime() {
        var token = leased(ALICE);
        fixture.pass(LEASE / 2);

        assertThat(fixture.acquireLeased(ALICE, PRINTER, LEASE))
                .isEqualTo(new Granted(PRINTER, ALICE, X, token, 2, LEASE));
        assertThat(fixture.pass(LEASE - 1)).isEmpty();
        assertThat(fixture.pass(1)).hasSize(1);
    }

    @Test
    void reentryWithAShorterLeaseKeepsAndReturnsTheLongerOne() {
        var token = leased(ALICE);

        assertThat(fixture.acquireLeased(ALICE, PRINTER, 1)).isEqualTo(new Granted(PRINTER, ALICE, X, token, 2, LEASE));
    }

    @Test
    void reentryWithoutALeaseKeepsAndReturnsTheCurrentLease() {
        var token = leased(ALICE);
        fixture.pass(1);

        assertThat(fixture.acquireLeased(ALICE, PRINTER, 0))
                .isEqualTo(new Granted(PRINTER, ALICE, X, token, 2, LEASE - 1));
    }

    @Test
    void reentryDoesNotAddALeaseToAHoldWithoutOne() {
        var token = fixture.granted(ALICE, PRINTER, X);

        assertThat(fixture.acquireLeased(ALICE, PRINTER, LEASE)).isEqualTo(new Granted(PRINTER, ALICE, X, token, 2, 0));
        assertThat(fixture.machine().nextDeadline()).isEmpty();
    }

    @Test
    void leaseExpiryEndsAllReentrantHolds() {
        leased(ALICE);
        fixture.acquire(ALICE, PRINTER, X);
        fixture.acquire(ALICE, PRINTER, X);

        fixture.pass(LEASE);

        assertThat(fixture.machine().lockCount()).isZero();
    }

    @Test
    void aReleasedLockHasNoDeadline() {
        var token = leased(ALICE);
        fixture.release(ALICE, PRINTER, token);

        assertThat(fixture.machine().nextDeadline()).isEmpty();
        assertThat(fixture.pass(LEASE)).isEmpty();
    }

    @Test
    void theNextDeadlineIsTheEarliestOfLeasesAndWaits() {
        leased(ALICE);
        assertThat(fixture.machine().nextDeadline()).hasValue(LEASE);

        fixture.ask(new Acquire(PRINTER, BOB, X, LEASE / 2, 0));
        assertThat(fixture.machine().nextDeadline()).hasValue(LEASE / 2);

        fixture.pass(LEASE / 2);
        assertThat(fixture.machine().nextDeadline()).hasValue(LEASE);
    }

    @Test
    void waiterThatTimesOutBeforeTheLockIsFreeIsNotGranted() {
        var alice = leased(ALICE);
        var late = ((LockResult.Waiting) fixture.ask(new Acquire(PRINTER, BOB, X, LEASE / 2, 0))).ticket();
        var inTime = fixture.queued(CAROL, PRINTER, X);

        assertThat(fixture.pass(LEASE))
                .containsExactly(
                        new WaitEnded(late, PRINTER, BOB, LockTicketState.TIMED_OUT),
                        new Lost(PRINTER, ALICE, alice, Cause.LEASE_ENDED),
                        new GrantedToWaiter(inTime, PRINTER, CAROL, new FencingToken(fixture.sequence())));
    }

    @Test
    void waiterIsGrantedTheLockIfTheLeaseExpiresExactlyAtItsDeadline() {
        leased(ALICE);
        fixture.ask(new Acquire(PRINTER, BOB, X, LEASE, 0));

        fixture.pass(LEASE);

        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void leasesWithTheSameDeadlineExpireInLockNameOrder() {
        fixture.acquireLeased(BOB, SCANNER, LEASE);
        fixture.acquireLeased(ALICE, PRINTER, LEASE);

        assertThat(fixture.pass(LEASE))
                .extracting(event -> ((Lost) event).lock())
                .containsExactly(PRINTER, SCANNER);
    }

    @Test
    void eachReaderHasItsOwnLease() {
        fixture.ask(new Acquire(PRINTER, ALICE, S, 0, LEASE));
        fixture.ask(new Acquire(PRINTER, BOB, S, 0, LEASE * 2));

        fixture.pass(LEASE);

        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    private FencingToken leased(Owner owner) {
        return ((Granted) fixture.acquireLeased(owner, PRINTER, LEASE)).token();
    }
}
