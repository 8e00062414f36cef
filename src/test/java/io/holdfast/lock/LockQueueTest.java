package io.holdfast.lock;

import static io.holdfast.lock.LockFixture.ALICE;
import static io.holdfast.lock.LockFixture.ALICES_CAT;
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

import io.holdfast.core.FencingToken;
import io.holdfast.core.TicketId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockEvent.GrantedToWaiter;
import io.holdfast.lock.LockEvent.WaitEnded;
import io.holdfast.lock.LockResult.Busy;
import io.holdfast.lock.LockResult.Cancelled;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.LockUnavailable;
import io.holdfast.lock.LockResult.Reason;
import io.holdfast.lock.LockResult.Refused;
import io.holdfast.lock.LockResult.Waiting;
import org.junit.jupiter.api.Test;

/** Tests a lock's wait queue: the order of waiters, and the ways in which a wait ends. */
class LockQueueTest {

    private final LockFixture fixture = new LockFixture();

    @Test
    void aRequestThatHasToWaitGetsATicket() {
        fixture.acquire(ALICE, PRINTER, X);

        var result = fixture.acquire(BOB, PRINTER, X);

        assertThat(result).isEqualTo(new Waiting(new TicketId(fixture.sequence())));
        assertThat(fixture.waiters(PRINTER)).containsExactly(BOB);
    }

    @Test
    void aReleasePassesTheLockToTheFirstWaiter() {
        var token = fixture.granted(ALICE, PRINTER, X);
        var bob = fixture.queued(BOB, PRINTER, X);
        fixture.queued(CAROL, PRINTER, X);

        var released = fixture.release(ALICE, PRINTER, token);

        assertThat(released.events())
                .containsExactly(new GrantedToWaiter(bob, PRINTER, BOB, new FencingToken(fixture.sequence())));
        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
        assertThat(fixture.waiters(PRINTER)).containsExactly(CAROL);
    }

    @Test
    void tokenIsTheSequenceNumberOfTheGrantNotOfTheRequest() {
        var alice = fixture.granted(ALICE, PRINTER, X);
        var ticket = fixture.queued(BOB, PRINTER, X);
        fixture.release(ALICE, PRINTER, alice);

        assertThat(fixture.queries()
                        .inspect(PRINTER)
                        .holders()
                        .getFirst()
                        .token()
                        .value())
                .isEqualTo(fixture.sequence())
                .isGreaterThan(ticket.value());
    }

    @Test
    void newRequestDoesNotOvertakeAWaiter() {
        fixture.acquire(ALICE, PRINTER, S);
        fixture.queued(BOB, PRINTER, X);

        assertThat(fixture.attempt(CAROL, PRINTER, S)).isEqualTo(new LockUnavailable(PRINTER, 1, 1, 0));
        fixture.queued(CAROL, PRINTER, S);
        assertThat(fixture.waiters(PRINTER)).containsExactly(BOB, CAROL);
    }

    @Test
    void consecutiveReadersAreGrantedTheLockTogether() {
        var token = fixture.granted(ALICE, PRINTER, X);
        fixture.queued(BOB, PRINTER, S);
        fixture.queued(CAROL, PRINTER, S);
        fixture.queued(DAVE, PRINTER, X);

        var released = fixture.release(ALICE, PRINTER, token);

        assertThat(released.events())
                .extracting(event -> ((GrantedToWaiter) event).owner())
                .containsExactly(BOB, CAROL);
        assertThat(released.events())
                .extracting(event -> ((GrantedToWaiter) event).token())
                .containsOnly(new FencingToken(fixture.sequence()));
        assertThat(fixture.waiters(PRINTER)).containsExactly(DAVE);
    }

    @Test
    void readersBehindAWriterWaitForIt() {
        var token = fixture.granted(ALICE, PRINTER, X);
        fixture.queued(BOB, PRINTER, S);
        fixture.queued(CAROL, PRINTER, X);
        fixture.queued(DAVE, PRINTER, S);

        fixture.release(ALICE, PRINTER, token);

        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
        assertThat(fixture.waiters(PRINTER)).containsExactly(CAROL, DAVE);
    }

    @Test
    void aWriterIsNotStarvedByReadersThatKeepComing() {
        var token = fixture.granted(ALICE, PRINTER, S);
        fixture.queued(BOB, PRINTER, X);
        for (int i = 10; i < 110; i++) {
            fixture.queued(owner(i, "reader"), PRINTER, S);
        }

        fixture.release(ALICE, PRINTER, token);

        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void readersAreNotStarvedByWritersThatKeepComing() {
        var alice = fixture.granted(ALICE, PRINTER, X);
        fixture.queued(BOB, PRINTER, S);
        for (int i = 10; i < 110; i++) {
            fixture.queued(owner(i, "writer"), PRINTER, X);
        }

        fixture.release(ALICE, PRINTER, alice);

        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void ownerCanHaveOnlyOnePendingWait() {
        fixture.acquire(ALICE, PRINTER, X);
        fixture.acquire(CAROL, SCANNER, X);
        var ticket = fixture.queued(BOB, PRINTER, X);

        assertThat(fixture.acquire(BOB, SCANNER, X)).isEqualTo(new Busy(ticket));
        assertThat(fixture.acquire(BOB, PRINTER, X)).isEqualTo(new Busy(ticket));
        assertThat(fixture.attempt(BOB, new LockName("free"), X)).isEqualTo(new Busy(ticket));
    }

    @Test
    void waitingOwnerCanReenterALockItHolds() {
        fixture.acquire(ALICE, PRINTER, X);
        fixture.acquire(BOB, SCANNER, X);
        fixture.queued(BOB, PRINTER, X);

        assertThat(fixture.acquire(BOB, SCANNER, X)).isInstanceOf(Granted.class);
    }

    @Test
    void anotherOwnerOfTheSessionMayWaitToo() {
        fixture.acquire(BOB, PRINTER, X);
        fixture.queued(ALICE, PRINTER, X);

        assertThat(fixture.acquire(ALICES_CAT, PRINTER, X)).isInstanceOf(Waiting.class);
    }

    @Test
    void aWaitTimesOut() {
        fixture.acquire(ALICE, PRINTER, X);
        var ticket = fixture.queued(BOB, PRINTER, X);

        assertThat(fixture.pass(A_MINUTE - 1)).isEmpty();
        assertThat(fixture.pass(1)).containsExactly(new WaitEnded(ticket, PRINTER, BOB, LockTicketState.TIMED_OUT));
        assertThat(fixture.waiters(PRINTER)).isEmpty();
        assertThat(fixture.machine().uses(BOB.session())).isFalse();
    }

    @Test
    void readersBehindAWriterThatTimesOutAreGranted() {
        fixture.acquire(ALICE, PRINTER, S);
        fixture.ask(new Acquire(PRINTER, BOB, X, 1_000, 0));
        var carol = fixture.queued(CAROL, PRINTER, S);

        assertThat(fixture.pass(1_000))
                .last()
                .isEqualTo(new GrantedToWaiter(carol, PRINTER, CAROL, new FencingToken(1)));
        assertThat(fixture.holders(PRINTER)).containsExactly(ALICE, CAROL);
    }

    @Test
    void aCancelledWaiterLeavesTheQueue() {
        fixture.acquire(ALICE, PRINTER, X);
        var ticket = fixture.queued(BOB, PRINTER, X);

        var cancelled = fixture.cancel(BOB, ticket);

        assertThat(cancelled.result()).isEqualTo(new Cancelled(false));
        assertThat(cancelled.events()).containsExactly(new WaitEnded(ticket, PRINTER, BOB, LockTicketState.CANCELLED));
        assertThat(fixture.acquire(BOB, PRINTER, X)).isInstanceOf(Waiting.class);
    }

    @Test
    void readersBehindACancelledWriterAreGranted() {
        fixture.acquire(ALICE, PRINTER, S);
        var bob = fixture.queued(BOB, PRINTER, X);
        fixture.queued(CAROL, PRINTER, S);

        fixture.cancel(BOB, bob);

        assertThat(fixture.holders(PRINTER)).containsExactly(ALICE, CAROL);
    }

    @Test
    void cancellingAGrantedTicketReleasesTheLock() {
        var token = fixture.granted(ALICE, PRINTER, X);
        var bob = fixture.queued(BOB, PRINTER, X);
        var carol = fixture.queued(CAROL, PRINTER, X);
        fixture.release(ALICE, PRINTER, token);

        var cancelled = fixture.cancel(BOB, bob);

        assertThat(cancelled.result()).isEqualTo(new Cancelled(true));
        assertThat(cancelled.events())
                .containsExactly(new GrantedToWaiter(carol, PRINTER, CAROL, new FencingToken(fixture.sequence())));
        assertThat(fixture.queries().ticket(bob).state()).isEqualTo(LockTicketState.CANCELLED);
    }

    @Test
    void cancellingIsIdempotent() {
        var token = fixture.granted(ALICE, PRINTER, X);
        var bob = fixture.queued(BOB, PRINTER, X);
        fixture.release(ALICE, PRINTER, token);
        fixture.cancel(BOB, bob);
        fixture.acquire(BOB, PRINTER, X);

        assertThat(fixture.cancel(BOB, bob).result()).isEqualTo(new Cancelled(false));
        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void cancellingATicketWhoseLockWasReleasedChangesNothing() {
        var alice = fixture.granted(ALICE, PRINTER, X);
        var bob = fixture.queued(BOB, PRINTER, X);
        fixture.release(ALICE, PRINTER, alice);
        fixture.release(BOB, PRINTER, new FencingToken(fixture.sequence()));
        fixture.acquire(BOB, PRINTER, X);

        assertThat(fixture.cancel(BOB, bob).result()).isEqualTo(new Cancelled(false));
        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void cancellingAnEndedWaitChangesNothing() {
        fixture.acquire(ALICE, PRINTER, X);
        var ticket = fixture.queued(BOB, PRINTER, X);
        fixture.pass(A_MINUTE);

        assertThat(fixture.cancel(BOB, ticket).result()).isEqualTo(new Cancelled(false));
        assertThat(fixture.queries().ticket(ticket).state()).isEqualTo(LockTicketState.TIMED_OUT);
    }

    @Test
    void aSessionCannotCancelTheWaitOfAnother() {
        var token = fixture.granted(ALICE, PRINTER, X);
        var ticket = fixture.queued(BOB, PRINTER, X);

        assertThat(fixture.cancel(CAROL, ticket).result()).isEqualTo(new Refused(Reason.NOT_OWNER));
        fixture.release(ALICE, PRINTER, token);
        assertThat(fixture.cancel(CAROL, ticket).result()).isEqualTo(new Refused(Reason.NOT_OWNER));
        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void aTicketThatNeverExistedIsUnknown() {
        assertThat(fixture.cancel(ALICE, new TicketId(99)).result()).isEqualTo(new Refused(Reason.UNKNOWN_TICKET));
        assertThat(fixture.queries().ticket(new TicketId(99))).isNull();
    }

    @Test
    void aWaiterWhoseSessionEndedIsNeverGrantedTheLock() {
        var token = fixture.granted(ALICE, PRINTER, X);
        fixture.queued(BOB, PRINTER, X);
        fixture.queued(CAROL, PRINTER, X);
        fixture.endSession(BOB);

        fixture.release(ALICE, PRINTER, token);

        assertThat(fixture.holders(PRINTER)).containsExactly(CAROL);
    }
}
