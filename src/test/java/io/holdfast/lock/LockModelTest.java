package io.holdfast.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockMove.AcquireMove;
import io.holdfast.lock.LockMove.CancelMove;
import io.holdfast.lock.LockMove.ClaimMove;
import io.holdfast.lock.LockMove.ConvertMove;
import io.holdfast.lock.LockMove.EndSession;
import io.holdfast.lock.LockMove.ExtendMove;
import io.holdfast.lock.LockMove.ForceReleaseMove;
import io.holdfast.lock.LockMove.Pass;
import io.holdfast.lock.LockMove.ReleaseAllMove;
import io.holdfast.lock.LockMove.ReleaseMove;
import io.holdfast.lock.LockMove.Reload;
import io.holdfast.lock.LockMove.RevokeMove;
import io.holdfast.testing.CommandShrinker;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the lock state machine's results, events and views with those of a naive implementation after each random
 * operation. A failure reports its seed and a minimal failing sequence.
 */
@Randomized
@Concurrent
class LockModelTest {

    private static final int MOVES = 500;
    private static final Seeds SEEDS = Seeds.count(20).thorough(200).soak(200_000);

    @Test
    void machineMatchesTheReferenceModel() {
        SEEDS.forEach(seed -> CommandShrinker.run(LockMove.draw(new SeededRandom(seed), MOVES), LockRun::play));
    }

    @Test
    void generatorCoversEveryOperationType() {
        var kinds = LockMove.draw(new SeededRandom(1), 1_000).stream()
                .map(LockMove::getClass)
                .collect(Collectors.toSet());

        assertThat(kinds)
                .containsExactlyInAnyOrder(
                        AcquireMove.class,
                        RevokeMove.class,
                        ClaimMove.class,
                        ReleaseAllMove.class,
                        ReleaseMove.class,
                        ForceReleaseMove.class,
                        ConvertMove.class,
                        ExtendMove.class,
                        CancelMove.class,
                        EndSession.class,
                        Pass.class,
                        Reload.class);
    }
}
