package io.holdfast.cache.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.CommandShrinker;
import io.holdfast.testing.SeededRandom;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the machine with a naive implementation, in results, events and views, after each of many random moves. A
 * failure reports its seed and the shortest sequence of moves that fails.
 */
class CacheModelTest {

    private static final int MOVES = 500;
    private static final int CASES = 200;
    private static final int CASES_SOAKING = 200_000;

    @Test
    void theMachineAgreesWithTheNaiveCaches() {
        SeededRandom.seeds(CASES, CASES_SOAKING)
                .forEach(seed ->
                        CommandShrinker.run(seed, CacheMove.draw(new SeededRandom(seed), MOVES), CacheRun::inOneStep));
    }

    /** Then commands reach purged entries before the sweep does, and expired ones before a timer step. */
    @Test
    void theMachineAgreesWithThemWhileItIsStillSweeping() {
        SeededRandom.seeds(CASES, CASES_SOAKING)
                .filter(seed -> seed % 2 == 0)
                .forEach(seed ->
                        CommandShrinker.run(seed, CacheMove.draw(new SeededRandom(seed), MOVES), CacheRun::rowByRow));
    }

    @Test
    void everyKindOfMoveIsDrawn() {
        var kinds = CacheMove.draw(new SeededRandom(1), 2_000).stream()
                .map(Object::getClass)
                .collect(Collectors.toSet());
        var all = Arrays.stream(CacheMove.class.getPermittedSubclasses()).collect(Collectors.toSet());

        assertThat(kinds).isEqualTo(all);
    }
}
