package io.holdfast.linearizability;

import static io.holdfast.linearizability.HoldMode.S;
import static io.holdfast.linearizability.HoldMode.U;
import static io.holdfast.linearizability.HoldMode.X;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.linearizability.LockInput.Acquire;
import io.holdfast.linearizability.LockInput.Convert;
import io.holdfast.linearizability.LockInput.Inspect;
import io.holdfast.linearizability.LockInput.Release;
import io.holdfast.linearizability.LockOutput.Granted;
import io.holdfast.linearizability.LockOutput.Lost;
import io.holdfast.linearizability.LockOutput.Refused;
import io.holdfast.linearizability.LockOutput.Released;
import io.holdfast.linearizability.LockOutput.Seen;
import io.holdfast.linearizability.LockOutput.Share;
import io.holdfast.linearizability.Verdict.Linearizable;
import io.holdfast.linearizability.Verdict.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CheckerTest {

    private static final String PRINTER = "printer";
    private static final String SCANNER = "scanner";
    private static final String ALICE = "alice";
    private static final String BOB = "bob";
    private static final String CAROL = "carol";

    private final List<Operation<LockInput, LockOutput>> history = new ArrayList<>();
    private long nowNanos;

    @Test
    void nextHolderGetsAGreaterToken() {
        told(take(ALICE, X), new Granted(5, 1));
        told(take(BOB, X), new Refused());
        told(new Inspect(PRINTER), Seen.held(X, 5, Map.of(ALICE, 1)));
        told(release(ALICE, 5), new Released(0));
        told(new Inspect(PRINTER), Seen.free());
        told(take(BOB, X), new Granted(9, 1));

        assertLinearizable();
    }

    @Test
    void twoExclusiveHoldersAreAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(take(BOB, X), new Granted(9, 1));

        assertViolation();
    }

    @Test
    void sharedGrantDuringAnExclusiveHoldIsAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(take(BOB, S), new Granted(5, 1));

        assertViolation();
    }

    @Test
    void decreasingTokenIsAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(release(ALICE, 5), new Released(0));
        told(take(BOB, X), new Granted(4, 1));

        assertViolation();
    }

    @Test
    void tokenReuseAcrossTenuresIsAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(release(ALICE, 5), new Released(0));
        told(take(BOB, X), new Granted(5, 1));

        assertViolation();
    }

    @Test
    void sharedHoldersHaveTheSameToken() {
        told(take(ALICE, S), new Granted(5, 1));
        told(take(BOB, S), new Granted(5, 1));
        told(release(ALICE, 5), new Released(0));
        told(take(CAROL, S), new Granted(5, 1));

        assertLinearizable();
    }

    @Test
    void joiningASharedTenureKeepsTheToken() {
        told(take(ALICE, S), new Granted(5, 1));
        told(take(BOB, S), new Granted(6, 1));

        assertViolation();
    }

    @Test
    void lostReleaseIsAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(release(ALICE, 5), new Released(0));
        told(take(BOB, X), new Refused());

        assertViolation();
    }

    @Test
    void lostGrantIsAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(new Inspect(PRINTER), Seen.free());

        assertViolation();
    }

    @Test
    void holderLosingTheLockIsAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(release(ALICE, 5), new Lost());

        assertViolation();
    }

    @Test
    void releaseWithAStaleTokenReturnsLost() {
        told(take(ALICE, X), new Granted(5, 1));
        told(release(ALICE, 5), new Released(0));
        told(take(ALICE, X), new Granted(9, 1));
        told(release(ALICE, 5), new Lost());
        told(release(ALICE, 9), new Released(0));

        assertLinearizable();
    }

    @Test
    void staleLockReadIsAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(release(ALICE, 5), new Released(0));
        told(take(BOB, X), new Granted(9, 1));
        told(new Inspect(PRINTER), Seen.held(X, 5, Map.of(ALICE, 1)));

        assertViolation();
    }

    @Test
    void reentrantHoldsAreCounted() {
        told(take(ALICE, X), new Granted(5, 1));
        told(take(ALICE, X), new Granted(5, 2));
        told(new Inspect(PRINTER), Seen.held(X, 5, Map.of(ALICE, 2)));
        told(release(ALICE, 5), new Released(1));
        told(take(BOB, X), new Refused());
        told(release(ALICE, 5), new Released(0));
        told(take(BOB, X), new Granted(9, 1));

        assertLinearizable();
    }

    @Test
    void holdCountedTwiceIsAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(take(ALICE, X), new Granted(5, 3));

        assertViolation();
    }

    @Test
    void updateHolderMayCoexistWithSharedHolders() {
        told(take(ALICE, S), new Granted(5, 1));
        told(take(BOB, U), new Granted(5, 1));
        told(take(CAROL, S), new Granted(5, 1));
        told(
                new Inspect(PRINTER),
                new Seen(U, 5, Map.of(ALICE, new Share(S, 1), BOB, new Share(U, 1), CAROL, new Share(S, 1))));
        told(release(BOB, 5), new Released(0));
        told(new Inspect(PRINTER), Seen.held(S, 5, Map.of(ALICE, 1, CAROL, 1)));

        assertLinearizable();
    }

    @Test
    void twoUpdateHoldersAreAViolation() {
        told(take(ALICE, U), new Granted(5, 1));
        told(take(BOB, U), new Granted(5, 1));

        assertViolation();
    }

    @Test
    void updateHoldReportedAsSharedIsAViolation() {
        told(take(ALICE, U), new Granted(5, 1));
        told(new Inspect(PRINTER), Seen.held(S, 5, Map.of(ALICE, 1)));

        assertViolation();
    }

    @Test
    void aHoldCoversTheWeakerModes() {
        told(take(ALICE, U), new Granted(5, 1));
        told(take(ALICE, S), new Granted(5, 2));
        told(take(ALICE, X), new Refused());
        told(new Inspect(PRINTER), Seen.held(U, 5, Map.of(ALICE, 2)));

        assertLinearizable();
    }

    @Test
    void conversionToOrFromExclusiveIssuesANewToken() {
        told(take(ALICE, U), new Granted(5, 1));
        told(convert(ALICE, 5, X), new Granted(7, 1));
        told(convert(ALICE, 7, X), new Granted(7, 1));
        told(convert(ALICE, 7, S), new Granted(9, 1));
        told(take(BOB, U), new Granted(9, 1));
        told(convert(BOB, 9, S), new Granted(9, 1));
        told(convert(ALICE, 9, U), new Granted(9, 1));

        assertLinearizable();
    }

    @Test
    void upgradeToExclusiveWithoutANewTokenIsAViolation() {
        told(take(ALICE, U), new Granted(5, 1));
        told(convert(ALICE, 5, X), new Granted(5, 1));

        assertViolation();
    }

    @Test
    void downgradeFromExclusiveWithoutANewTokenIsAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(convert(ALICE, 5, U), new Granted(5, 1));

        assertViolation();
    }

    @Test
    void conversionBetweenSharedAndUpdateKeepsTheToken() {
        told(take(ALICE, S), new Granted(5, 1));
        told(convert(ALICE, 5, U), new Granted(6, 1));

        assertViolation();
    }

    @Test
    void conversionThatConflictsWithAnotherHolderIsAViolation() {
        told(take(ALICE, U), new Granted(5, 1));
        told(take(BOB, S), new Granted(5, 1));
        told(convert(ALICE, 5, X), new Granted(7, 1));

        assertViolation();
    }

    @Test
    void aConversionThatIsRefusedChangesNothing() {
        told(take(ALICE, U), new Granted(5, 1));
        told(take(BOB, S), new Granted(5, 1));
        told(convert(ALICE, 5, X), new Refused());
        told(release(BOB, 5), new Released(0));
        told(new Inspect(PRINTER), Seen.held(U, 5, Map.of(ALICE, 1)));

        assertLinearizable();
    }

    @Test
    void refusingAConversionOfTheSoleHolderIsAViolation() {
        told(take(ALICE, S), new Granted(5, 1));
        told(convert(ALICE, 5, X), new Refused());

        assertThat(new LinearizabilityChecker<>(LockSpecification.withWaiting()).check(history))
                .isInstanceOf(Violation.class);
    }

    @Test
    void waitingConversionMayBlockOtherConversions() {
        told(take(ALICE, S), new Granted(5, 1));
        told(take(BOB, S), new Granted(5, 1));
        told(convert(ALICE, 5, U), new Refused());

        assertViolation();
        assertThat(new LinearizabilityChecker<>(LockSpecification.withWaiting()).check(history))
                .isInstanceOf(Linearizable.class);
    }

    @Test
    void lostConversionIsAViolation() {
        told(take(ALICE, X), new Granted(5, 1));
        told(convert(ALICE, 5, S), new Granted(7, 1));
        told(take(BOB, S), new Refused());

        assertViolation();
    }

    @Test
    void conversionWithAStaleTokenReturnsLost() {
        told(take(ALICE, X), new Granted(5, 1));
        told(convert(ALICE, 5, S), new Granted(7, 1));
        told(convert(ALICE, 5, X), new Lost());
        told(release(ALICE, 5), new Lost());
        told(release(ALICE, 7), new Released(0));

        assertLinearizable();
    }

    @Test
    void holdLostDuringAConversionIsAViolation() {
        told(take(ALICE, U), new Granted(5, 1));
        told(convert(ALICE, 5, X), new Lost());

        assertViolation();
    }

    @Test
    void conversionWithUnknownOutcomeMayTakeEffect() {
        told(take(ALICE, X), new Granted(5, 1));
        unheard(convert(ALICE, 5, U));
        told(take(BOB, S), new Refused());
        told(take(CAROL, S), new Granted(8, 1));
        told(release(ALICE, 5), new Lost());
        told(release(ALICE, 8), new Released(0));

        assertLinearizable();
    }

    @Test
    void conversionWithUnknownOutcomeAlsoAdvancesTheToken() {
        told(take(ALICE, X), new Granted(5, 1));
        unheard(convert(ALICE, 5, U));
        told(take(CAROL, S), new Granted(5, 1));

        assertViolation();
    }

    @Test
    void sharedLockMayRefuseASharedRequestOnlyIfThereAreWaiters() {
        told(take(ALICE, S), new Granted(5, 1));
        told(take(BOB, S), new Refused());

        assertViolation();
        assertThat(new LinearizabilityChecker<>(LockSpecification.withWaiting()).check(history))
                .isInstanceOf(Linearizable.class);
    }

    @Test
    void refusingAFreeLockIsAViolation() {
        told(take(ALICE, S), new Refused());

        assertThat(new LinearizabilityChecker<>(LockSpecification.withWaiting()).check(history))
                .isInstanceOf(Violation.class);
    }

    @Test
    void acquireWithUnknownOutcomeMayHoldTheLock() {
        unheard(take(ALICE, X));
        told(take(BOB, X), new Refused());
        told(new Inspect(PRINTER), Seen.held(X, 5, Map.of(ALICE, 1)));

        assertLinearizable();
    }

    @Test
    void acquireWithUnknownOutcomeMayTakeEffectLateOrNever() {
        unheard(take(ALICE, X));
        told(take(BOB, X), new Granted(5, 1));
        told(release(BOB, 5), new Released(0));
        told(take(CAROL, X), new Granted(7, 1));

        assertLinearizable();
    }

    @Test
    void acquireWithUnknownOutcomeKeepsTheLockOnceObserved() {
        unheard(take(ALICE, X));
        told(take(BOB, X), new Refused());
        told(take(CAROL, X), new Granted(5, 1));

        assertViolation();
    }

    @Test
    void unobservedShortLivedGrantMayExpire() {
        unheard(new Acquire(PRINTER, ALICE, X, true));
        told(take(BOB, X), new Refused());
        told(take(CAROL, X), new Granted(5, 1));

        assertLinearizable();
    }

    @Test
    void observedShortLivedGrantMustNotExpire() {
        told(new Acquire(PRINTER, ALICE, X, true), new Granted(3, 1));
        told(take(CAROL, X), new Granted(5, 1));

        assertViolation();
    }

    @Test
    void releaseWithUnknownOutcomeMayFreeTheLock() {
        told(take(ALICE, X), new Granted(5, 1));
        unheard(release(ALICE, 5));
        told(take(BOB, X), new Refused());
        told(take(CAROL, X), new Granted(7, 1));

        assertLinearizable();
    }

    @Test
    void releaseWithUnknownOutcomeDoesNotFreeALaterTenure() {
        told(take(ALICE, X), new Granted(5, 1));
        unheard(release(ALICE, 5));
        told(take(BOB, X), new Granted(7, 1));
        told(take(CAROL, X), new Granted(9, 1));

        assertViolation();
    }

    @Test
    void concurrentOperationsMayTakeEffectInEitherOrder() {
        history.add(new Operation<>(1, take(BOB, X), new Granted(9, 1), 0, 100));
        history.add(new Operation<>(2, take(ALICE, X), new Granted(5, 1), 50, 60));
        history.add(new Operation<>(3, release(ALICE, 5), new Released(0), 55, 90));

        assertLinearizable();
    }

    @Test
    void sequentialOperationsMustNotBeReordered() {
        history.add(new Operation<>(1, take(BOB, X), new Granted(9, 1), 0, 54));
        history.add(new Operation<>(2, take(ALICE, X), new Granted(5, 1), 50, 60));
        history.add(new Operation<>(3, release(ALICE, 5), new Released(0), 55, 90));

        assertViolation();
    }

    @Test
    void differentLocksAreIndependent() {
        told(take(ALICE, X), new Granted(5, 1));
        told(new Acquire(SCANNER, BOB, X, false), new Granted(3, 1));

        assertLinearizable();
    }

    @Test
    void counterexampleNamesTheAffectedLock() {
        told(new Acquire(SCANNER, BOB, X, false), new Granted(3, 1));
        told(take(ALICE, X), new Granted(5, 1));
        told(take(BOB, X), new Granted(9, 1));

        assertThat(check().toString())
                .startsWith("printer is not linearizable (2 operations).")
                .contains("held by {alice=Hold[mode=X, count=1, unheard=false]}, token 5")
                .contains("Acquire[lock=printer, owner=bob, mode=X, fleeting=false] -> Granted[token=9, holdCount=1]");
    }

    private static LockInput take(String owner, HoldMode mode) {
        return new Acquire(PRINTER, owner, mode, false);
    }

    private static LockInput convert(String owner, long token, HoldMode to) {
        return new Convert(PRINTER, owner, token, to);
    }

    private static LockInput release(String owner, long token) {
        return new Release(PRINTER, owner, token, false);
    }

    /** The operations are sequential, so only one order is possible. */
    private void told(LockInput input, LockOutput output) {
        history.add(new Operation<>(1, input, output, ++nowNanos, ++nowNanos));
    }

    private void unheard(LockInput input) {
        history.add(Operation.unknown(2, input, ++nowNanos));
    }

    private void assertLinearizable() {
        assertThat(check()).isInstanceOf(Linearizable.class);
    }

    private void assertViolation() {
        assertThat(check()).isInstanceOf(Violation.class);
    }

    private Verdict check() {
        return new LinearizabilityChecker<>(LockSpecification.withoutWaiting()).check(history);
    }
}
