package io.holdfast.lock;

import static io.holdfast.lock.LockFixture.ALICE;
import static io.holdfast.lock.LockFixture.A_MINUTE;
import static io.holdfast.lock.LockFixture.BOB;
import static io.holdfast.lock.LockFixture.CAROL;
import static io.holdfast.lock.LockFixture.DAVE;
import static io.holdfast.lock.LockFixture.PRINTER;
import static io.holdfast.lock.LockFixture.SCANNER;
import static io.holdfast.lock.LockFixture.owner;
import static io.holdfast.lock.LockMode.S;
import static io.holdfast.lock.LockMode.X;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Owner;
import io.holdfast.core.TicketId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockResult.Deadlocked;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.LockUnavailable;
import io.holdfast.lock.LockResult.Waiting;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests waiters with the {@code SKIP} strategy, which later requests may overtake. */
class LockSkipTest {

    private static final LockName LAMP = new LockName("lamp");
    private static final int MANY = 100;

    private final LockFixture fixture = new LockFixture();

    @Test
    void readersOvertakeAWaitingWriterInSkipMode() {
        fixture.granted(ALICE, PRINTER, S);
        skipping(BOB, X, PRINTER);

        assertThat(fixture.attempt(CAROL, PRINTER, S)).isInstanceOf(Granted.class);

        assertThat(fixture.holders(PRINTER)).containsExactly(ALICE, CAROL);
        assertThat(fixture.waiters(PRINTER)).containsExactly(BOB);
    }

    @Test
    void multiLockWaiterInSkipModeDoesNotReserveFreeLocks() {
        var alice = fixture.granted(ALICE, SCANNER, X);
        skipping(BOB, X, PRINTER, SCANNER);

        var carol = ((Granted) fixture.attempt(CAROL, PRINTER, X)).token();
        fixture.release(ALICE, SCANNER, alice);

        assertThat(fixture.waiters(PRINTER)).containsExactly(BOB);

        fixture.release(CAROL, PRINTER, carol);

        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
        assertThat(fixture.holders(SCANNER)).containsExactly(BOB);
    }

    @Test
    void skippingWaiterIsGrantedBeforeLaterRequests() {
        var alice = fixture.granted(ALICE, PRINTER, X);
        skipping(BOB, X, PRINTER);
        fixture.queued(CAROL, PRINTER, X);

        fixture.release(ALICE, PRINTER, alice);

        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void skippingWaiterDoesNotOvertakeEarlierReservingWaiters() {
        var alice = fixture.granted(ALICE, PRINTER, S);
        fixture.queued(BOB, PRINTER, X);
        skipping(CAROL, S, PRINTER);

        assertThat(fixture.waiters(PRINTER)).containsExactly(BOB, CAROL);

        fixture.release(ALICE, PRINTER, alice);

        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void skippingWaitersAreServedInArrivalOrder() {
        var alice = fixture.granted(ALICE, PRINTER, X);
        skipping(BOB, X, PRINTER);
        skipping(CAROL, X, PRINTER);

        fixture.release(ALICE, PRINTER, alice);

        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
        assertThat(fixture.waiters(PRINTER)).containsExactly(CAROL);
    }

    @Test
    void skippingWaiterMayStarve() {
        var last = fixture.granted(owner(10, ""), PRINTER, S);
        skipping(BOB, X, PRINTER);

        for (int i = 1; i <= MANY; i++) {
            assertThat(fixture.attempt(owner(10 + i, ""), PRINTER, S)).isInstanceOf(Granted.class);
            fixture.release(owner(9 + i, ""), PRINTER, last);
        }

        assertThat(fixture.waiters(PRINTER)).containsExactly(BOB);
        fixture.release(owner(10 + MANY, ""), PRINTER, last);
        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void skippingWaiterBlocksNoRequestAndCausesNoDeadlock() {
        fixture.granted(ALICE, PRINTER, X);
        skipping(BOB, X, PRINTER, SCANNER);

        assertThat(fixture.acquire(ALICE, SCANNER, X)).isInstanceOf(Granted.class);

        assertThat(fixture.machine().deadlockCount()).isZero();
    }

    @Test
    void reserveModeDeadlocksWhereSkipModeDoesNot() {
        fixture.granted(ALICE, PRINTER, X);
        fixture.ask(new Acquire(wants(X, PRINTER, SCANNER), BOB, AcquireOptions.plain(A_MINUTE, 0)));

        fixture.acquire(ALICE, SCANNER, X);

        assertThat(fixture.machine().deadlockCount()).isEqualTo(1);
    }

    @Test
    void deadlockInvolvingAnOvertakingRequestIsDetected() {
        fixture.granted(BOB, LAMP, X);
        fixture.granted(ALICE, PRINTER, X);
        skipping(BOB, X, PRINTER, SCANNER);
        fixture.granted(CAROL, SCANNER, X);

        var closed = fixture.acquire(CAROL, LAMP, X);

        var found = fixture.queries().deadlock(((Deadlocked) closed).deadlock());
        assertThat(found.cycle()).extracting(Deadlock.Link::owner).containsExactly(CAROL, BOB);
        assertThat(found.cycle()).extracting(Deadlock.Link::nextHolds).containsExactly(true, true);
    }

    @Test
    void conversionAlwaysWaitsInReserveMode() {
        var alice = fixture.granted(ALICE, PRINTER, S);
        fixture.granted(BOB, PRINTER, S);

        fixture.ask(new Convert(new HoldRef(PRINTER, alice), ALICE.session(), ALICE.name(), X, skip()));

        assertThat(fixture.attempt(CAROL, PRINTER, S)).isEqualTo(new LockUnavailable(PRINTER, 2, 1, 0));
    }

    @Test
    void waiterInSkipModeDoesNotCountTowardsQueuePositions() {
        fixture.granted(ALICE, PRINTER, X);
        skipping(BOB, X, PRINTER);
        var carol = fixture.queued(CAROL, PRINTER, X);
        var dave = skipping(DAVE, X, PRINTER);

        assertThat(fixture.queries().ticket(carol).position()).isEqualTo(1);
        assertThat(fixture.queries().ticket(carol).ahead()).isEmpty();
        assertThat(fixture.queries().ticket(dave).position()).isEqualTo(2);
        assertThat(fixture.queries().ticket(dave).ahead())
                .extracting(LockWaiter::owner)
                .containsExactly(CAROL);
        assertThat(fixture.queries().chain(carol)).extracting(WaitEdge::blocker).containsExactly(ALICE);
    }

    private TicketId skipping(Owner owner, LockMode mode, LockName... locks) {
        return ((Waiting) fixture.ask(new Acquire(wants(mode, locks), owner, skip()))).ticket();
    }

    private static List<LockRequest> wants(LockMode mode, LockName... locks) {
        return List.of(locks).stream().map(lock -> new LockRequest(lock, mode)).toList();
    }

    private static AcquireOptions skip() {
        var plain = AcquireOptions.plain(A_MINUTE, 0);
        return new AcquireOptions(
                plain.waitMillis(),
                0,
                0,
                0,
                0,
                AcquireOptions.Strategy.SKIP,
                0,
                plain.victimPolicy(),
                plain.onDeadlock(),
                "");
    }
}
