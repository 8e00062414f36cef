package io.holdfast.lock;

import static io.holdfast.lock.LockFixture.ALICE;
import static io.holdfast.lock.LockFixture.ALICES_CAT;
import static io.holdfast.lock.LockFixture.A_MINUTE;
import static io.holdfast.lock.LockFixture.BOB;
import static io.holdfast.lock.LockFixture.CAROL;
import static io.holdfast.lock.LockFixture.PRINTER;
import static io.holdfast.lock.LockFixture.SCANNER;
import static io.holdfast.lock.LockFixture.owner;
import static io.holdfast.lock.LockMode.S;
import static io.holdfast.lock.LockMode.X;
import static io.holdfast.lock.LockQueries.SHOWN_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FencingToken;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.lock.LockQueries.Filter;
import io.holdfast.lock.LockQueries.HeldLock;
import io.holdfast.testing.Concurrent;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@Concurrent
class LockQueriesTest {

    private static final Filter ANY = new Filter("", null, null, false);
    private static final int MANY = 1_000;

    private final LockFixture fixture = new LockFixture();

    @Test
    void aFreeLockHasNoHoldersAndNoWaiters() {
        assertThat(fixture.queries().inspect(PRINTER)).isEqualTo(new LockView(PRINTER, List.of(), 0, List.of(), 0, 0));
        assertThat(fixture.queries().inspect(PRINTER).isFree()).isTrue();
    }

    @Test
    void aLockShowsWhoHoldsItAndWhoWaits() {
        fixture.pass(5);
        var token = ((LockResult.Granted) fixture.acquireLeased(ALICE, PRINTER, 100)).token();
        fixture.pass(5);
        var ticket = fixture.queued(BOB, PRINTER, S);

        var view = fixture.queries().inspect(PRINTER);

        assertThat(view.holders()).containsExactly(new LockHolder(ALICE, X, token, 1, 5, 105, "", true, null));
        assertThat(view.waiters())
                .containsExactly(new LockWaiter(
                        ticket,
                        BOB,
                        List.of(new LockRequest(PRINTER, S)),
                        false,
                        10,
                        10 + A_MINUTE,
                        AcquireOptions.plain(A_MINUTE, 0)));
        assertThat(view.isFree()).isFalse();
    }

    @Test
    void holdWithoutALeaseShowsNoLease() {
        fixture.acquire(ALICE, PRINTER, X);
        fixture.acquireLeased(BOB, SCANNER, 1);

        assertThat(fixture.queries().inspect(PRINTER).holders().getFirst().hasLease())
                .isFalse();
        assertThat(fixture.queries().inspect(SCANNER).holders().getFirst().hasLease())
                .isTrue();
    }

    @Test
    void ticketShowsItsPositionAndTheOwnersAhead() {
        fixture.acquire(ALICE, PRINTER, X);
        var bob = fixture.queued(BOB, PRINTER, X);
        var carol = fixture.queued(CAROL, PRINTER, S);

        var view = fixture.queries().ticket(carol);

        assertThat(view.state()).isEqualTo(LockTicketState.WAITING);
        assertThat(view.position()).isEqualTo(2);
        assertThat(view.ahead()).extracting(LockWaiter::ticket).containsExactly(bob);
        assertThat(view.holders()).extracting(LockHolder::owner).containsExactly(ALICE);
        assertThat(view.hold()).isNull();
    }

    @Test
    void ticketShowsItsGrantWhileTheLockIsHeld() {
        var alice = fixture.granted(ALICE, PRINTER, X);
        var ticket = fixture.queued(BOB, PRINTER, X);
        fixture.release(ALICE, PRINTER, alice);
        var token = new FencingToken(fixture.sequence());

        assertThat(fixture.queries().ticket(ticket).state()).isEqualTo(LockTicketState.GRANTED);
        assertThat(fixture.queries().ticket(ticket).hold().token()).isEqualTo(token);
        assertThat(fixture.queries().ticket(ticket).position()).isZero();

        fixture.release(BOB, PRINTER, token);

        assertThat(fixture.queries().ticket(ticket).state()).isEqualTo(LockTicketState.GRANTED);
        assertThat(fixture.queries().ticket(ticket).hold()).isNull();
    }

    @Test
    void viewTruncatesListsButCountsAll() {
        fixture.acquire(ALICE, PRINTER, X);
        TicketId last = null;
        for (int i = 0; i <= SHOWN_MAX; i++) {
            last = fixture.queued(owner(10 + i, ""), PRINTER, X);
        }

        var view = fixture.queries().inspect(PRINTER);

        assertThat(view.waiters()).hasSize(SHOWN_MAX);
        assertThat(view.waiterCount()).isEqualTo(SHOWN_MAX + 1);
        assertThat(fixture.queries().ticket(last).position()).isEqualTo(SHOWN_MAX + 1);
        assertThat(fixture.queries().ticket(last).ahead()).hasSize(SHOWN_MAX);
    }

    @Test
    void longHolderListIsTruncated() {
        for (int i = 0; i <= SHOWN_MAX; i++) {
            fixture.acquire(owner(10 + i, ""), PRINTER, S);
        }
        var ticket = fixture.queued(ALICE, PRINTER, X);

        assertThat(fixture.holders(PRINTER)).hasSize(SHOWN_MAX);
        assertThat(fixture.queries().ticket(ticket).holders()).hasSize(SHOWN_MAX);
    }

    @Test
    void sessionHoldsAreListedByLock() {
        fixture.acquire(ALICE, SCANNER, X);
        fixture.acquire(ALICES_CAT, PRINTER, X);
        fixture.acquire(BOB, new LockName("other"), X);

        assertThat(fixture.queries().holdsOf(ALICE.session()))
                .extracting(HeldLock::lock)
                .containsExactly(PRINTER, SCANNER);
        assertThat(fixture.queries().holdsOf(CAROL.session())).isEmpty();
    }

    @Test
    void sessionWaitsAreListedOldestFirst() {
        fixture.acquire(BOB, PRINTER, X);
        fixture.acquire(BOB, SCANNER, X);
        fixture.queued(ALICE, SCANNER, X);
        fixture.queued(ALICES_CAT, PRINTER, X);

        assertThat(fixture.queries().waitsOf(ALICE.session()))
                .extracting(LockTicketView::lock)
                .containsExactly(SCANNER, PRINTER);
        assertThat(fixture.queries().waitsOf(BOB.session())).isEmpty();
    }

    @Test
    void locksAreListedByName() {
        fixture.acquire(ALICE, SCANNER, X);
        fixture.acquire(BOB, PRINTER, X);

        assertThat(names(ANY, null, 10)).containsExactly("printer", "scanner");
    }

    @Test
    void consecutivePagesHaveNoGapsOrOverlaps() {
        for (var name : List.of("a", "b", "c", "d", "e")) {
            fixture.acquire(ALICE, new LockName(name), X);
        }

        var first = fixture.queries().list(ANY, null, 2);
        var second = fixture.queries().list(ANY, first.last(), 2);
        var third = fixture.queries().list(ANY, second.last(), 2);

        assertThat(first.locks()).extracting(lock -> lock.lock().value()).containsExactly("a", "b");
        assertThat(second.locks()).extracting(lock -> lock.lock().value()).containsExactly("c", "d");
        assertThat(third.locks()).extracting(lock -> lock.lock().value()).containsExactly("e");
        assertThat(third.last()).isNull();
    }

    @Test
    void listIsFilteredByNamePrefix() {
        for (var name : List.of("app", "app.a", "app.b", "apq", "aoz")) {
            fixture.acquire(ALICE, new LockName(name), X);
        }

        assertThat(names(new Filter("app.", null, null, false), null, 10)).containsExactly("app.a", "app.b");
        assertThat(names(new Filter("app.", null, null, false), new LockName("app.a"), 10))
                .containsExactly("app.b");
        assertThat(names(new Filter("app", null, null, false), null, 10)).containsExactly("app", "app.a", "app.b");
    }

    @Test
    void aCursorBeforeThePrefixSkipsNothing() {
        for (var name : List.of("aoz", "ap", "app.a", "app.b")) {
            fixture.acquire(ALICE, new LockName(name), X);
        }

        assertThat(names(new Filter("app.", null, null, false), new LockName("aa"), 10))
                .containsExactly("app.a", "app.b");
    }

    @Test
    void listIsFilteredByOwnerSessionAndContention() {
        fixture.acquire(ALICE, PRINTER, X);
        fixture.acquire(ALICES_CAT, SCANNER, X);
        fixture.acquire(BOB, new LockName("other"), X);
        fixture.queued(CAROL, SCANNER, X);

        assertThat(names(new Filter("", "alice", null, false), null, 10)).containsExactly("printer");
        assertThat(names(new Filter("", null, ALICE.session(), false), null, 10))
                .containsExactly("printer", "scanner");
        assertThat(names(new Filter("", null, null, true), null, 10)).containsExactly("scanner");
        assertThat(names(new Filter("", "nobody", new SessionId(7, 7), true), null, 10))
                .isEmpty();
    }

    @Test
    void heldForFilterAppliesToTheSelectedHolder() {
        fixture.acquire(ALICE, PRINTER, LockMode.S);
        fixture.pass(1_000);
        fixture.acquire(BOB, PRINTER, LockMode.S);
        fixture.acquire(BOB, SCANNER, X);
        fixture.pass(1_000);

        assertThat(names(ANY.heldSinceBefore(0), null, 10)).isEmpty();
        assertThat(names(ANY.heldSinceBefore(1), null, 10)).containsExactly("printer");
        assertThat(names(ANY.heldSinceBefore(1_000), null, 10)).containsExactly("printer");
        assertThat(names(ANY.heldSinceBefore(1_001), null, 10)).containsExactly("printer", "scanner");
        assertThat(names(new Filter("", "bob", null, false, 1_000), null, 10)).isEmpty();
        assertThat(names(new Filter("", null, ALICE.session(), false, 1_000), null, 10))
                .containsExactly("printer");
        assertThat(names(new Filter("", "bob", ALICE.session(), false), null, 10))
                .isEmpty();
    }

    @Test
    void listWithFewMatchesStopsAtTheScanLimitAndReturnsACursor() {
        for (int session = 1; session <= 11; session++) {
            for (int i = 0; i < MANY; i++) {
                fixture.acquire(owner(session, "crowd"), new LockName("lock-%02d-%04d".formatted(session, i)), X);
            }
        }
        fixture.acquire(owner(99, "needle"), new LockName("z"), X);
        var needle = new Filter("", "needle", null, false);

        var first = fixture.queries().list(needle, null, 10);
        var second = fixture.queries().list(needle, first.last(), 10);

        assertThat(first.locks()).isEmpty();
        assertThat(first.last()).isNotNull();
        assertThat(second.locks()).hasSize(1);
        assertThat(second.last()).isNull();
    }

    private List<String> names(Filter filter, @Nullable LockName after, int limit) {
        return fixture.queries().list(filter, after, limit).locks().stream()
                .map(view -> view.lock().value())
                .toList();
    }
}
