package io.holdfast.lock;

import static io.holdfast.lock.LockFixture.ALICE;
import static io.holdfast.lock.LockFixture.ALICES_CAT;
import static io.holdfast.lock.LockFixture.A_MINUTE;
import static io.holdfast.lock.LockFixture.BOB;
import static io.holdfast.lock.LockFixture.PRINTER;
import static io.holdfast.lock.LockFixture.SCANNER;
import static io.holdfast.lock.LockFixture.owner;
import static io.holdfast.lock.LockMode.S;
import static io.holdfast.lock.LockMode.X;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.core.Owner;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.LockUnavailable;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the lock-delay: how long a lost lock stays unavailable to others, and which setting takes precedence. */
class LockDelayTest {

    private static final long DELAY = 5_000;

    private final LockFixture fixture = new LockFixture();

    @Test
    void lostLockIsUnavailableForTheSessionsLockDelay() {
        fixture.openedWith(ALICE, DELAY);
        fixture.granted(ALICE, PRINTER, X);
        fixture.granted(ALICES_CAT, SCANNER, X);

        fixture.endSession(ALICE);

        assertThat(fixture.attempt(BOB, PRINTER, X)).isEqualTo(new LockUnavailable(PRINTER, 0, 0, DELAY));
        assertThat(fixture.attempt(BOB, SCANNER, S)).isEqualTo(new LockUnavailable(SCANNER, 0, 0, DELAY));
        fixture.pass(DELAY);
        assertThat(fixture.attempt(BOB, PRINTER, X)).isInstanceOf(Granted.class);
    }

    @Test
    void theLockDelayOfARequestOverridesThatOfTheSession() {
        fixture.openedWith(ALICE, DELAY);
        fixture.openedWith(BOB, DELAY);
        fixture.ask(delayed(ALICE, PRINTER, 0));
        fixture.ask(delayed(BOB, SCANNER, 2 * DELAY));

        fixture.endSession(ALICE);
        fixture.endSession(BOB);

        assertThat(fixture.queries().inspect(PRINTER).isFree()).isTrue();
        assertThat(fixture.queries().inspect(SCANNER).delayedUntilMillis()).isEqualTo(2 * DELAY);
    }

    @Test
    void lockDelayAlsoAppliesToAGrantAfterAWait() {
        fixture.openedWith(BOB, DELAY);
        var alice = fixture.granted(ALICE, PRINTER, X);
        fixture.queued(BOB, PRINTER, X);
        fixture.release(ALICE, PRINTER, alice);

        fixture.endSession(BOB);

        assertThat(fixture.queries().inspect(PRINTER).delayedUntilMillis()).isEqualTo(DELAY);
    }

    @Test
    void leaseExpiryAndForceReleaseStartTheLockDelay() {
        fixture.openedWith(ALICE, DELAY);
        fixture.acquireLeased(ALICE, PRINTER, 10);
        fixture.granted(ALICE, SCANNER, X);

        fixture.pass(10);
        fixture.ask(new LockCommand.ForceRelease(SCANNER, null, null, "stuck", "olga", 0));

        assertThat(fixture.queries().inspect(PRINTER).delayedUntilMillis()).isEqualTo(10 + DELAY);
        assertThat(fixture.queries().inspect(SCANNER).delayedUntilMillis()).isEqualTo(10 + DELAY);
    }

    @Test
    void aReleasedLockIsFreeAtOnce() {
        fixture.openedWith(ALICE, DELAY);
        var alice = fixture.granted(ALICE, PRINTER, X);

        fixture.release(ALICE, PRINTER, alice);

        assertThat(fixture.queries().inspect(PRINTER).isFree()).isTrue();
    }

    @Test
    void lockDelayAlsoAppliesToTheFormerHolder() {
        fixture.openedWith(ALICE, DELAY);
        fixture.acquireLeased(ALICE, PRINTER, 10);

        fixture.pass(10);

        assertThat(fixture.attempt(ALICE, PRINTER, X)).isEqualTo(new LockUnavailable(PRINTER, 0, 0, DELAY));
    }

    @Test
    void lockDelayAppliesToAnotherSessionWithTheSameOwnerName() {
        fixture.openedWith(ALICE, DELAY);
        fixture.granted(ALICE, PRINTER, X);
        fixture.endSession(ALICE);

        var alicesNextLife = owner(99, ALICE.name());

        assertThat(fixture.attempt(alicesNextLife, PRINTER, X)).isEqualTo(new LockUnavailable(PRINTER, 0, 0, DELAY));
        fixture.queued(BOB, PRINTER, X);
        fixture.queued(alicesNextLife, PRINTER, X);
        fixture.pass(DELAY);
        assertThat(fixture.holders(PRINTER)).containsExactly(BOB);
    }

    @Test
    void aHoldFromASnapshotKeepsItsLockDelay() {
        fixture.openedWith(ALICE, DELAY);
        fixture.granted(ALICE, PRINTER, X);

        fixture.reload();
        fixture.endSession(ALICE);

        assertThat(fixture.queries().inspect(PRINTER).delayedUntilMillis()).isEqualTo(DELAY);
    }

    @Test
    void theLockDelayHasAMaximum() {
        assertThatCode(() -> delayed(ALICE, PRINTER, LockLimits.DELAY_MILLIS_MAX))
                .doesNotThrowAnyException();
        assertThatCode(() -> delayed(ALICE, PRINTER, AcquireOptions.DELAY_OF_THE_SESSION))
                .doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> delayed(ALICE, PRINTER, LockLimits.DELAY_MILLIS_MAX + 1));
        assertThatIllegalArgumentException().isThrownBy(() -> delayed(ALICE, PRINTER, -2));
    }

    private static Acquire delayed(Owner owner, LockName lock, long delayMillis) {
        var plain = AcquireOptions.plain(A_MINUTE, 0);
        var acquireOptions = new AcquireOptions(
                plain.waitMillis(),
                0,
                0,
                delayMillis,
                0,
                plain.strategy(),
                0,
                plain.victimPolicy(),
                plain.onDeadlock(),
                "");
        return new Acquire(List.of(new LockRequest(lock, X)), owner, acquireOptions);
    }
}
