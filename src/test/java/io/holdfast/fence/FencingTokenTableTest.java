package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Guard;
import io.holdfast.core.Rejection;
import io.holdfast.core.Request;
import io.holdfast.session.SessionCommand;
import io.holdfast.testing.Rows;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FencingTokenTableTest {

    private static final Guard OLD = new Guard("printer", 7);
    private static final Guard NEW = new Guard("printer", 9);

    private final FencingTokenTable marks = new FencingTokenTable();

    @Test
    void aTokenIsValidUntilAHigherOneWasSeen() {
        assertThat(marks.refusal(OLD)).isNull();
        assertThat(marks.refusal(OLD)).isNull();
        assertThat(marks.refusal(NEW)).isNull();
        assertThat(marks.refusal(OLD)).isEqualTo(new Rejection.GuardFailed(OLD));
        assertThat(marks.refusal(new Guard("scanner", 1))).isNull();
    }

    @Test
    void theTokensAreInTheSnapshot() {
        marks.refusal(NEW);
        var rows = new Rows();
        marks.save(rows);
        var restored = new FencingTokenTable();
        restored.load(rows.source(), 1);

        assertThat(restored.refusal(OLD)).isEqualTo(new Rejection.GuardFailed(OLD));
        assertThat(restored.lockCount()).isEqualTo(1);
    }

    @Test
    void aFullTableRejectsNewLocksButNotKnownOnes() {
        for (int i = 0; i < FencingTokenTable.LOCKS_MAX; i++) {
            assertThat(marks.refusal(new Guard("lock-" + i, 1))).isNull();
        }

        assertThat(marks.refusal(NEW)).isEqualTo(new Rejection.FencesExhausted(FencingTokenTable.LOCKS_MAX));
        assertThat(marks.refusal(new Guard("lock-0", 2))).isNull();
        assertThat(marks.lockCount()).isEqualTo(FencingTokenTable.LOCKS_MAX);
    }

    private static @Nullable Rejection refusal(FencingTokenTable table, Guard guard, long checkedAt) {
        var command = new SessionCommand.AdvanceSequence(0);
        return table.refusal(guard, new Request(null, 0, null, guard, command, FeatureBound.CURRENT, checkedAt));
    }

    /** Replaces all marks by ones with tokens from 100 on. */
    private void overflow() {
        for (int i = 0; i <= FencingTokenTable.LOCKS_MAX; i++) {
            assertThat(refusal(marks, new Guard("order-" + i, 100 + i), 0)).isNull();
        }
        assertThat(marks.lockCount()).isEqualTo(FencingTokenTable.LOCKS_MAX);
    }

    @Test
    void aDelayedRequestIsNotAcceptedAfterItsSuccessorWasDropped() {
        marks.refusal(NEW);
        overflow();
        var rows = new Rows();
        marks.save(rows);
        var restored = new FencingTokenTable();
        restored.load(rows.source(), 1);

        var unconfirmed = new Rejection.GuardUnconfirmed(100 + FencingTokenTable.LOCKS_MAX);
        assertThat(refusal(marks, OLD, NEW.token() - 1)).isEqualTo(unconfirmed);
        assertThat(refusal(restored, OLD, NEW.token() - 1)).isEqualTo(unconfirmed);
        assertThat(restored.refusal(OLD)).isEqualTo(unconfirmed);
        assertThat(restored.heapBytes()).isEqualTo(marks.heapBytes());
    }

    @Test
    void aLongHeldTokenIsAcceptedIfItWasCheckedSinceTheFloor() {
        overflow();

        assertThat(refusal(marks, NEW, 100)).isNull();
        assertThat(refusal(marks, NEW, 99)).isInstanceOf(Rejection.GuardUnconfirmed.class);
    }
}
