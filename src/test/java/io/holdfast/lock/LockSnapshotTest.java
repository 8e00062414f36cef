package io.holdfast.lock;

import static io.holdfast.lock.LockFixture.ALICE;
import static io.holdfast.lock.LockFixture.ALICES_CAT;
import static io.holdfast.lock.LockFixture.A_MINUTE;
import static io.holdfast.lock.LockFixture.BOB;
import static io.holdfast.lock.LockFixture.CAROL;
import static io.holdfast.lock.LockFixture.DAVE;
import static io.holdfast.lock.LockFixture.PRINTER;
import static io.holdfast.lock.LockFixture.SCANNER;
import static io.holdfast.lock.LockMode.S;
import static io.holdfast.lock.LockMode.X;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockResult.Busy;
import io.holdfast.lock.LockResult.Cancelled;
import io.holdfast.lock.LockResult.Granted;
import org.junit.jupiter.api.Test;

/** A machine that was loaded from a snapshot behaves exactly like the one that was saved. */
class LockSnapshotTest {

    private final LockFixture fixture = new LockFixture();

    @Test
    void snapshotRoundTrips() {
        playAll();
        var before = fixture.rows();

        fixture.reload();

        assertThat(fixture.rows()).isEqualTo(before);
    }

    @Test
    void countsAndDeadlinesAreRestored() {
        playAll();
        var before = fixture.machine();

        fixture.reload();

        assertThat(fixture.machine().lockCount()).isEqualTo(before.lockCount());
        assertThat(fixture.machine().holdCount()).isEqualTo(before.holdCount());
        assertThat(fixture.machine().waiterCount()).isEqualTo(before.waiterCount());
        assertThat(fixture.machine().nextDeadline()).isEqualTo(before.nextDeadline());
    }

    @Test
    void theQueueIsRestoredInItsOrder() {
        var token = fixture.granted(ALICE, PRINTER, X);
        fixture.queued(DAVE, PRINTER, X);
        fixture.queued(BOB, PRINTER, X);

        fixture.reload();
        fixture.release(ALICE, PRINTER, token);

        assertThat(fixture.holders(PRINTER)).containsExactly(DAVE);
        assertThat(fixture.waiters(PRINTER)).containsExactly(BOB);
    }

    @Test
    void leasesAndTimeoutsAreRestored() {
        fixture.acquireLeased(ALICE, PRINTER, A_MINUTE / 2);
        fixture.acquire(BOB, SCANNER, X);
        fixture.queued(CAROL, SCANNER, X);

        fixture.reload();

        assertThat(fixture.pass(A_MINUTE / 2)).hasSize(1);
        assertThat(fixture.pass(A_MINUTE / 2)).hasSize(1);
        assertThat(fixture.machine().nextDeadline()).isEmpty();
    }

    @Test
    void currentEpochIsRestoredWithItsToken() {
        var token = fixture.granted(ALICE, PRINTER, S);

        fixture.reload();

        assertThat(fixture.granted(BOB, PRINTER, S)).isEqualTo(token);
    }

    @Test
    void reentriesAreRestored() {
        var token = fixture.granted(ALICE, PRINTER, X);
        fixture.acquire(ALICE, PRINTER, X);

        fixture.reload();

        assertThat(fixture.acquire(ALICE, PRINTER, X)).isEqualTo(new Granted(PRINTER, ALICE, X, token, 3, 0));
    }

    @Test
    void waitingOwnerStillWaitsAfterRestore() {
        fixture.acquire(ALICE, PRINTER, X);
        var ticket = fixture.queued(BOB, PRINTER, X);

        fixture.reload();

        assertThat(fixture.acquire(BOB, SCANNER, X)).isEqualTo(new Busy(ticket));
    }

    @Test
    void ticketsThatEndedAreStillKnown() {
        var token = fixture.granted(ALICE, PRINTER, X);
        var granted = fixture.queued(BOB, PRINTER, X);
        var cancelled = fixture.queued(CAROL, PRINTER, X);
        fixture.cancel(CAROL, cancelled);
        fixture.release(ALICE, PRINTER, token);

        fixture.reload();

        assertThat(fixture.queries().ticket(cancelled).state()).isEqualTo(LockTicketState.CANCELLED);
        assertThat(fixture.cancel(BOB, granted).result()).isEqualTo(new Cancelled(true));
    }

    @Test
    void sessionEndReleasesRestoredHoldsAndWaits() {
        fixture.acquire(ALICE, PRINTER, X);
        fixture.acquire(BOB, SCANNER, X);
        fixture.queued(ALICES_CAT, SCANNER, X);

        fixture.reload();

        assertThat(fixture.machine().uses(ALICE.session())).isTrue();
        assertThat(fixture.endSession(ALICE)).hasSize(2);
        assertThat(fixture.machine().uses(ALICE.session())).isFalse();
    }

    @Test
    void releasedLockIsNotInTheSnapshot() {
        var token = fixture.granted(ALICE, PRINTER, X);
        fixture.release(ALICE, PRINTER, token);

        assertThat(fixture.rows()).isEqualTo(new LockFixture().rows());
    }

    private void playAll() {
        fixture.acquireLeased(DAVE, SCANNER, 1_000);
        fixture.acquire(ALICE, PRINTER, S);
        fixture.acquire(BOB, PRINTER, S);
        fixture.acquire(BOB, PRINTER, S);
        fixture.queued(CAROL, PRINTER, X);
        fixture.queued(ALICES_CAT, PRINTER, S);
        fixture.queued(BOB, SCANNER, X);
        fixture.pass(1_000);
        fixture.queued(DAVE, SCANNER, X);
    }
}
