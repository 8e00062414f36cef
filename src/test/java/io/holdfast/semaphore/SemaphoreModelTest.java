package io.holdfast.semaphore;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.CommandShrinker;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the semaphore state machine's results, events and views with those of a naive implementation after each
 * random operation and each snapshot. A failure reports its seed and a minimal failing sequence.
 */
@Randomized
@Concurrent
class SemaphoreModelTest {

    private static final int MOVES = 500;
    private static final Seeds SEEDS = Seeds.count(20).thorough(200).soak(100_000);

    @Test
    void machineMatchesTheReferenceModel() {
        SEEDS.forEach(
                seed -> CommandShrinker.run(SemaphoreMove.draw(new SeededRandom(seed), MOVES), SemaphoreRun::play));
    }

    @Test
    void generatorCoversEveryOperationType() {
        var kinds = SemaphoreMove.draw(new SeededRandom(1), 1_000).stream()
                .<Class<?>>map(SemaphoreMove::getClass)
                .collect(Collectors.toSet());

        assertThat(kinds).containsExactlyInAnyOrder(SemaphoreMove.class.getPermittedSubclasses());
    }
}
