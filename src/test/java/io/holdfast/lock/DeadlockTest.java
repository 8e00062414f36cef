package io.holdfast.lock;

import static io.holdfast.lock.LockFixture.ALICE;
import static io.holdfast.lock.LockFixture.PRINTER;
import static io.holdfast.lock.LockFixture.owner;
import static io.holdfast.lock.LockMode.X;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockResult.Deadlocked;
import io.holdfast.lock.LockResult.Waiting;
import io.holdfast.testing.Concurrent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deadlock detection: cycles of any length are found by the request that closes them, at a bounded cost. */
@Concurrent
class DeadlockTest {

    private final LockFixture fixture = new LockFixture();

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10, 100, 1_000})
    void deadlockIsDetectedByTheRequestThatCompletesTheCycle(int owners) {
        for (int i = 0; i < owners; i++) {
            fixture.granted(owner(i, ""), lock(i), X);
        }
        for (int i = 0; i < owners - 1; i++) {
            assertThat(fixture.acquire(owner(i, ""), lock(i + 1), X)).isInstanceOf(Waiting.class);
        }

        var closed = fixture.acquire(owner(owners - 1, ""), lock(0), X);

        var found = fixture.queries().deadlock(((Deadlocked) closed).deadlock());
        assertThat(found.cycle()).hasSize(owners);
        assertThat(found.cycle().getFirst().owner()).isEqualTo(owner(owners - 1, ""));
        assertThat(found.victim()).isEqualTo(owner(owners - 1, ""));
        assertThat(fixture.machine().waiterCount()).isEqualTo(owners - 1);
    }

    @Test
    void deadlockSearchIsSkippedForAnOwnerWithoutHolds() {
        crowd(LockLimits.WAITERS_MAX - 1);

        assertThat(fixture.acquire(ALICE, PRINTER, X)).isInstanceOf(Waiting.class);

        assertThat(fixture.machine().searchedOwners()).isZero();
    }

    @Test
    void searchIsLinearInTheQueueLength() {
        crowd(LockLimits.WAITERS_MAX - 1);
        fixture.granted(ALICE, lock(1), X);
        fixture.queued(owner(99_999, ""), lock(1), X);

        assertThat(fixture.acquire(ALICE, PRINTER, X)).isInstanceOf(Waiting.class);

        assertThat(fixture.machine().searchedOwners()).isEqualTo(LockLimits.WAITERS_MAX);
        assertThat(fixture.machine().truncatedSearches()).isZero();
    }

    @Test
    void aSearchThatVisitsTooManyOwnersIsAbortedAndTheRequestWaits() {
        int chain = LockLimits.SEARCH_OWNERS_MAX + 2; // the search limit excludes the first and last owners
        for (int i = 0; i < chain; i++) {
            fixture.granted(owner(i, ""), lock(i), X);
        }
        for (int i = 0; i < chain - 1; i++) {
            fixture.acquire(owner(i, ""), lock(i + 1), X);
        }

        assertThat(fixture.acquire(owner(chain - 1, ""), lock(0), X)).isInstanceOf(Waiting.class);

        assertThat(fixture.machine().truncatedSearches()).isEqualTo(1);
        assertThat(fixture.machine().deadlockCount()).isZero();
    }

    @Test
    void theLastHundredDeadlocksAreKept() {
        fixture.granted(owner(1, ""), lock(1), X);
        fixture.granted(owner(2, ""), lock(2), X);
        fixture.queued(owner(1, ""), lock(2), X);

        for (int i = 0; i <= LockLimits.RECORDS_MAX; i++) {
            assertThat(fixture.acquire(owner(2, ""), lock(1), X)).isInstanceOf(Deadlocked.class);
        }

        assertThat(fixture.machine().deadlockCount()).isEqualTo(LockLimits.RECORDS_MAX + 1);
        assertThat(fixture.queries().deadlocks()).hasSize(LockLimits.RECORDS_MAX);
        assertThat(fixture.queries().deadlock(1)).isNull();
        assertThat(fixture.queries().deadlocks().getFirst().number()).isEqualTo(LockLimits.RECORDS_MAX + 1);
    }

    /** Adds this many waiters for the printer. */
    private void crowd(int waiters) {
        fixture.granted(owner(10_000, ""), PRINTER, X);
        for (int i = 1; i <= waiters; i++) {
            fixture.queued(owner(10_000 + i, ""), PRINTER, X);
        }
    }

    private static LockName lock(int number) {
        return new LockName("lock-" + number);
    }
}
