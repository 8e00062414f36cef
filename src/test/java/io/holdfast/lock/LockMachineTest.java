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
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockEvent.Cause;
import io.holdfast.lock.LockEvent.GrantedToWaiter;
import io.holdfast.lock.LockEvent.Lost;
import io.holdfast.lock.LockEvent.WaitEnded;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.LockUnavailable;
import io.holdfast.lock.LockResult.Reason;
import io.holdfast.lock.LockResult.Refused;
import io.holdfast.lock.LockResult.Released;
import org.junit.jupiter.api.Test;

/**
 * Acquiring, re-entering and releasing locks. {@link LockQueueTest} covers waits, {@link LockLeaseTest} covers leases.
 */
class LockMachineTest {

    private final LockFixture fixture = new LockFixture();

    @Test
    void aFreeLockIsGranted() {
        var granted = fixture.acquire(ALICE, PRINTER, X);

        assertThat(granted).isEqualTo(new Granted(PRINTER, ALICE, X, new FencingToken(fixture.sequence()), 1, 0));
        assertThat(fixture.holders(PRINTER)).containsExactly(ALICE);
    }

    @Test
    void aHeldLockIsNotGrantedToOthers() {
        fixture.acquire(ALICE, PRINTER, X);

        assertThat(fixture.attempt(BOB, PRINTER, X)).isEqualTo(new LockUnavailable(PRINTER, 1, 0, 0));
        assertThat(fixture.attempt(BOB, PRINTER, S)).isEqualTo(new LockUnavailable(PRINTER, 1, 0, 0));
    }

    @Test
    void failedAcquireLeavesNoState() {
        fixture.acquire(ALICE, PRINTER, X);
        var before = fixture.rows();

        fixture.attempt(BOB, PRINTER, X);

        assertThat(fixture.rows()).isEqualTo(before);
        assertThat(fixture.machine().uses(BOB.session())).isFalse();
    }

    @Test
    void otherLocksAreUnaffected() {
        fixture.acquire(ALICE, PRINTER, X);

        assertThat(fixture.acquire(BOB, SCANNER, X)).isInstanceOf(Granted.class);
        assertThat(fixture.machine().lockCount()).isEqualTo(2);
    }

    @Test
    void readersShareALock() {
        fixture.acquire(ALICE, PRINTER, S);

        assertThat(fixture.acquire(BOB, PRINTER, S)).isInstanceOf(Granted.class);
        assertThat(fixture.holders(PRINTER)).containsExactly(ALICE, BOB);
    }

    @Test
    void readerBlocksAWriter() {
        fixture.acquire(ALICE, PRINTER, S);

        assertThat(fixture.attempt(BOB, PRINTER, X)).isEqualTo(new LockUnavailable(PRINTER, 1, 0, 0));
    }

    @Test
    void ownersInOneSessionExcludeEachOther() {
        fixture.acquire(ALICE, PRINTER, X);

        assertThat(fixture.attempt(ALICES_CAT, PRINTER, X)).isEqualTo(new LockUnavailable(PRINTER, 1, 0, 0));
    }

    @Test
    void aReleasedLockIsFreeAndNotStored() {
        var token = fixture.granted(ALICE, PRINTER, X);

        assertThat(fixture.release(ALICE, PRINTER, token).result()).isEqualTo(new Released(0));
        assertThat(fixture.queries().inspect(PRINTER).isFree()).isTrue();
        assertThat(fixture.machine().lockCount()).isZero();
        assertThat(fixture.machine().uses(ALICE.session())).isFalse();
    }

    @Test
    void tokensIncreaseWithEachGrant() {
        var first = fixture.granted(ALICE, PRINTER, X);
        fixture.release(ALICE, PRINTER, first);

        var second = fixture.granted(BOB, PRINTER, X);

        assertThat(second.value()).isGreaterThan(first.value());
    }

    @Test
    void readersOfOneEpochShareItsToken() {
        var alice = fixture.granted(ALICE, PRINTER, S);

        var bob = fixture.granted(BOB, PRINTER, S);

        assertThat(bob).isEqualTo(alice);
    }

    @Test
    void epochContinuesAfterItsFirstReaderReleases() {
        var alice = fixture.granted(ALICE, PRINTER, S);
        fixture.acquire(BOB, PRINTER, S);
        fixture.release(ALICE, PRINTER, alice);

        assertThat(fixture.granted(CAROL, PRINTER, S)).isEqualTo(alice);
    }

    @Test
    void aNewEpochHasANewToken() {
        var first = fixture.granted(ALICE, PRINTER, S);
        fixture.release(ALICE, PRINTER, first);

        assertThat(fixture.granted(ALICE, PRINTER, S).value()).isGreaterThan(first.value());
    }

    @Test
    void formerHolderCannotReleaseItsSuccessorsHold() {
        var stale = fixture.granted(ALICE, PRINTER, X);
        fixture.release(ALICE, PRINTER, stale);
        fixture.acquire(ALICE, PRINTER, X);

        assertThat(fixture.release(ALICE, PRINTER, stale).result()).isEqualTo(new Refused(Reason.LOST));
        assertThat(fixture.holders(PRINTER)).containsExactly(ALICE);
    }

    @Test
    void anotherOwnerCannotReleaseWithTheRightToken() {
        var token = fixture.granted(ALICE, PRINTER, X);

        assertThat(fixture.release(BOB, PRINTER, token).result()).isEqualTo(new Refused(Reason.NOT_OWNER));
        assertThat(fixture.release(ALICES_CAT, PRINTER, token).result()).isEqualTo(new Refused(Reason.NOT_OWNER));
        assertThat(fixture.holders(PRINTER)).containsExactly(ALICE);
    }

    @Test
    void releasingAFreeLockReportsItLost() {
        assertThat(fixture.release(ALICE, PRINTER, new FencingToken(1)).result())
                .isEqualTo(new Refused(Reason.LOST));
        assertThat(fixture.extend(ALICE, PRINTER, new FencingToken(1), 1)).isEqualTo(new Refused(Reason.LOST));
    }

    @Test
    void ownerNameIsOptionalIfTheSessionHasOneHolder() {
        var token = fixture.granted(ALICE, PRINTER, S);
        fixture.acquire(BOB, PRINTER, S);

        assertThat(fixture.ask(anonymousRelease(token))).isEqualTo(new Released(0));
        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void ownerNameIsRequiredIfTheSessionHasSeveralHolders() {
        var token = fixture.granted(ALICE, PRINTER, S);
        fixture.acquire(ALICES_CAT, PRINTER, S);

        assertThat(fixture.ask(anonymousRelease(token))).isEqualTo(new Refused(Reason.AMBIGUOUS_OWNER));
        assertThat(fixture.release(ALICES_CAT, PRINTER, token).result()).isEqualTo(new Released(0));
        assertThat(fixture.ask(anonymousRelease(token))).isEqualTo(new Released(0));
    }

    @Test
    void releaseFromAnotherSessionWithoutAnOwnerNameIsRejected() {
        var token = fixture.granted(BOB, PRINTER, X);

        assertThat(fixture.ask(anonymousRelease(token))).isEqualTo(new Refused(Reason.NOT_OWNER));
        assertThat(fixture.ask(anonymousRelease(new FencingToken(token.value() - 1))))
                .isEqualTo(new Refused(Reason.LOST));
    }

    private static Release anonymousRelease(FencingToken token) {
        return new Release(PRINTER, ALICE.session(), null, token, 1);
    }

    @Test
    void reentryIncrementsTheHoldCountAndKeepsTheToken() {
        var token = fixture.granted(ALICE, PRINTER, X);

        assertThat(fixture.acquire(ALICE, PRINTER, X)).isEqualTo(new Granted(PRINTER, ALICE, X, token, 2, 0));
        assertThat(fixture.release(ALICE, PRINTER, token).result()).isEqualTo(new Released(1));
        assertThat(fixture.release(ALICE, PRINTER, token).result()).isEqualTo(new Released(0));
        assertThat(fixture.holders(PRINTER)).isEmpty();
    }

    @Test
    void reentryOvertakesWaiters() {
        fixture.acquire(ALICE, PRINTER, S);
        fixture.queued(BOB, PRINTER, X);

        assertThat(fixture.acquire(ALICE, PRINTER, S)).isInstanceOf(Granted.class);
        assertThat(fixture.attempt(CAROL, PRINTER, S)).isEqualTo(new LockUnavailable(PRINTER, 1, 1, 0));
    }

    @Test
    void aWriterMayReenterAsReaderAndStaysAWriter() {
        var token = fixture.granted(ALICE, PRINTER, X);

        assertThat(fixture.acquire(ALICE, PRINTER, S)).isEqualTo(new Granted(PRINTER, ALICE, X, token, 2, 0));
        assertThat(fixture.attempt(BOB, PRINTER, S)).isInstanceOf(LockUnavailable.class);
    }

    @Test
    void reentryDoesNotUpgradeASharedHold() {
        fixture.acquire(ALICE, PRINTER, S);

        assertThat(fixture.acquire(ALICE, PRINTER, X)).isEqualTo(new Refused(Reason.WEAKER_MODE));
        assertThat(fixture.holders(PRINTER)).containsExactly(ALICE);
    }

    @Test
    void severalAcquisitionsAreReleasedAtOnce() {
        var token = fixture.granted(ALICE, PRINTER, X);
        fixture.acquire(ALICE, PRINTER, X);
        fixture.acquire(ALICE, PRINTER, X);

        assertThat(fixture.ask(new Release(PRINTER, ALICE.session(), "alice", token, 2)))
                .isEqualTo(new Released(1));
    }

    @Test
    void releaseCountAboveTheHoldCountReleasesTheLock() {
        var token = fixture.granted(ALICE, PRINTER, X);
        fixture.acquire(ALICE, PRINTER, X);

        assertThat(fixture.ask(new Release(PRINTER, ALICE.session(), "alice", token, LockLimits.HOLD_COUNT_MAX)))
                .isEqualTo(new Released(0));
        assertThat(fixture.holders(PRINTER)).isEmpty();
    }

    @Test
    void theEndOfASessionEndsItsHoldsAndWaits() {
        var printer = fixture.granted(ALICE, PRINTER, X);
        fixture.acquire(BOB, SCANNER, X);
        var wait = fixture.queued(ALICES_CAT, SCANNER, X);

        assertThat(fixture.endSession(ALICE))
                .containsExactly(
                        new WaitEnded(wait, SCANNER, ALICES_CAT, LockTicketState.SESSION_ENDED),
                        new Lost(PRINTER, ALICE, printer, Cause.SESSION_ENDED));
        assertThat(fixture.machine().uses(ALICE.session())).isFalse();
        assertThat(fixture.machine().lockCount()).isOne();
    }

    @Test
    void theEndOfASessionPassesItsLockToTheNextWaiter() {
        fixture.acquire(ALICE, PRINTER, X);
        var ticket = fixture.queued(BOB, PRINTER, X);

        assertThat(fixture.endSession(ALICE))
                .endsWith(new GrantedToWaiter(ticket, PRINTER, BOB, new FencingToken(fixture.sequence())));
        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void endingSessionIsNotGrantedItsOwnLocks() {
        fixture.acquire(ALICE, PRINTER, X);
        fixture.queued(ALICES_CAT, PRINTER, X);
        fixture.queued(BOB, PRINTER, X);

        fixture.endSession(ALICE);

        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
        assertThat(fixture.waiters(PRINTER)).isEmpty();
    }

    @Test
    void theEndOfASessionWithoutLocksHasNoEvents() {
        fixture.acquire(ALICE, PRINTER, X);

        assertThat(fixture.endSession(BOB)).isEmpty();
    }

    @Test
    void countsTrackHoldsAndWaits() {
        var token = fixture.granted(ALICE, PRINTER, S);
        fixture.acquire(BOB, PRINTER, S);
        fixture.queued(CAROL, PRINTER, X);

        assertThat(fixture.machine().holdCount()).isEqualTo(2);
        assertThat(fixture.machine().waiterCount()).isEqualTo(1);

        fixture.release(ALICE, PRINTER, token);
        fixture.release(BOB, PRINTER, token);

        assertThat(fixture.machine().holdCount()).isEqualTo(1);
        assertThat(fixture.machine().waiterCount()).isZero();
        assertThat(fixture.machine().lockCount()).isEqualTo(1);
    }

    @Test
    void commandRunsInItsOwnersSession() {
        assertThat(new Acquire(PRINTER, ALICE, X, 0, 0).session()).isEqualTo(ALICE.session());
    }
}
